namespace TimeMachine.Client;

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
