namespace TimeMachine.Core.Catalog;

/// <summary>The limits of a database whose record does not set them. The leader of the system group or of a vnode puts
/// them into its commands, so replicas agree even if their settings differ.</summary>
public sealed record DatabaseDefaults
{
    /// <summary>The retention that vnodes apply to delivered, cancelled and expired jobs, in ms: a day.</summary>
    public const long UsualFinishedRetentionMs = 24 * 3_600_000L;

    /// <summary>Whether a default retention differs from the usual one.</summary>
    public bool HasRetention =>
        FinishedRetentionMs is not (null or UsualFinishedRetentionMs) || DeadRetentionMs is not null;

    public int RoutesMax { get; init; } = 10_000;

    /// <summary>The maximum number of unfinished jobs.</summary>
    public long JobsMax { get; init; } = 100_000_000;

    /// <summary>The maximum bytes of stored jobs.</summary>
    public long JobBytesMax { get; init; } = 32L * 1024 * 1024 * 1024;

    /// <summary>The retention of delivered, cancelled and expired jobs, in ms; null for the usual one.</summary>
    public long? FinishedRetentionMs { get; init; }

    /// <summary>The retention of dead and unknown jobs, in ms; null to keep them until someone decides.</summary>
    public long? DeadRetentionMs { get; init; }
}
