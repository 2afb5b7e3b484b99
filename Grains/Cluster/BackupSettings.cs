using System.ComponentModel.DataAnnotations;

namespace TimeMachine.Grains.Cluster;

/// <summary>The backups that a node makes of its cluster.</summary>
public sealed class BackupSettings
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "TimeMachine:Backup";

    /// <summary>The directory of the backups. If it is empty, the node makes none.</summary>
    public string Directory { get; set; } = "";

    /// <summary>The number of complete backups that are kept: 1 to 10,000.</summary>
    [Range(1, 10_000)]
    public int Keep { get; set; } = 7;

    /// <summary>The time between two backups: 1 minute to 30 days.</summary>
    [Range(1, 30 * 24 * 60)]
    public int IntervalMinutes { get; set; } = 24 * 60;

    internal TimeSpan Interval => TimeSpan.FromMinutes(IntervalMinutes);
}
