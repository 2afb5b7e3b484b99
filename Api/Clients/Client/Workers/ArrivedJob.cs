namespace TimeMachine.Client;

/// <summary>A job from its pull until the worker knows whether it may begin.</summary>
internal sealed class ArrivedJob(HeldJob held)
{
    public HeldJob Held => held;

    public TaskCompletionSource<JobVerdict> Verdict { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>The next step for a job that has arrived.</summary>
internal enum JobVerdict
{
    Begin,
    Release,

    /// <summary>It is suspect, and the process runs another such job.</summary>
    Decline,

    /// <summary>The lease is lost, so there is nothing to report.</summary>
    Drop,
}
