namespace TimeMachine.Grains.Hosting;

/// <summary>The part of a slow turn that took longest. The names are the values of a metric's label.</summary>
internal enum SlowCause
{
    /// <summary>The garbage collector has paused the process.</summary>
    Collection,

    /// <summary>The turn began late, usually because no core was free.</summary>
    Wakeup,

    /// <summary>Handling calls and the messages of other nodes.</summary>
    Inputs,

    /// <summary>Reading due jobs, planning schedules and claims, and serving searches.</summary>
    Planning,

    /// <summary>Applying committed entries to the rows.</summary>
    Apply,

    /// <summary>Beginning checkpoints, serving snapshots, and reading the log for other nodes.</summary>
    Storage,

    /// <summary>Starting and writing webhooks.</summary>
    Sends,
}
