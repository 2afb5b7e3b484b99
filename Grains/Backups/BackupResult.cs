namespace TimeMachine.Grains.Backups;

/// <summary>Describes a backup that was written.</summary>
/// <param name="JobCount">The number of its jobs.</param>
/// <param name="RouteCount">The number of its routes.</param>
/// <param name="ScheduleCount">The number of its schedules.</param>
/// <param name="Gaps">The parts that it lacks; null if it is complete.</param>
public sealed record BackupResult(long JobCount, long RouteCount, long ScheduleCount, BackupGaps? Gaps)
{
    /// <summary>The file; empty if the backup was written to a stream.</summary>
    public string Path { get; init; } = "";

    /// <summary>The sum of the distinct times at which the cluster has lost data. It changes with each loss, whatever
    /// the clocks show.</summary>
    internal long LossSum { get; init; }
}
