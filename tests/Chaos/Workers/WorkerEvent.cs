namespace TimeMachine.Chaos.Workers;

/// <summary>A line <c>@NAME JOB DETAIL</c> of a scenario program.</summary>
internal sealed record WorkerEvent(string Name, string Job, string Detail)
{
    /// <summary>A handler has begun. The detail is the progress of an earlier attempt, or <c>null</c>.</summary>
    public const string Began = "began";

    /// <summary>A handler was told to stop.</summary>
    public const string Told = "told";

    /// <summary>A handler has performed all its steps.</summary>
    public const string Finished = "finished";

    /// <summary>Returns null for a line of the worker's log.</summary>
    public static WorkerEvent? Parse(string line) => line.Split(' ', 3) is [['@', .. var name], var job, .. var rest]
        ? new WorkerEvent(name, job, string.Concat(rest))
        : null;
}
