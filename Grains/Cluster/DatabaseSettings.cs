using System.ComponentModel.DataAnnotations;
using TimeMachine.Core.Catalog;

namespace TimeMachine.Grains.Cluster;

/// <summary>Limits of databases: the defaults for their records, or the upper bounds.</summary>
public sealed class DatabaseSettings
{
    private const int MinutesMax = 3_650 * 24 * 60;
    private const long MsPerMinute = 60_000;
    private const long BytesPerMib = 1024 * 1024;

    /// <summary>The section of the upper bounds.</summary>
    public const string MaximaSection = "TimeMachine:DatabaseMaxima";

    /// <summary>Returns the upper bounds that apply unless settings lower them.</summary>
    public static DatabaseSettings Highest() => new()
    {
        RoutesMax = 100_000,
        JobsMax = int.MaxValue,
        JobMibMax = int.MaxValue,
        FinishedRetentionMinutes = MinutesMax,
    };

    /// <summary>The maximum number of routes of a database: 1 to 100,000, the limit of a cluster.</summary>
    [Range(1, 100_000)]
    public int RoutesMax { get; set; } = 10_000;

    /// <summary>The maximum number of unfinished jobs of a database.</summary>
    [Range(1, int.MaxValue)]
    public int JobsMax { get; set; } = 100_000_000;

    /// <summary>The maximum size of a database's stored jobs, in MiB, uncompressed. Includes finished jobs that are
    /// still readable.</summary>
    [Range(1, int.MaxValue)]
    public int JobMibMax { get; set; } = 32_768;

    /// <summary>How long delivered, cancelled and expired jobs stay readable, in minutes: up to 10 years.</summary>
    [Range(1, MinutesMax)]
    public int FinishedRetentionMinutes { get; set; } = 24 * 60;

    /// <summary>How long dead and unknown jobs stay readable, in minutes: up to 10 years. If it is not set, they stay
    /// until they are redriven or deleted.</summary>
    [Range(1, MinutesMax)]
    public int? DeadRetentionMinutes { get; set; }

    /// <summary>Converts the limits for the core, capped at the upper bounds.</summary>
    public DatabaseDefaults ToDefaults(DatabaseSettings maxima)
    {
        ArgumentNullException.ThrowIfNull(maxima);
        return new DatabaseSettings
        {
            RoutesMax = Math.Min(RoutesMax, maxima.RoutesMax),
            JobsMax = Math.Min(JobsMax, maxima.JobsMax),
            JobMibMax = Math.Min(JobMibMax, maxima.JobMibMax),
            FinishedRetentionMinutes = Math.Min(FinishedRetentionMinutes, maxima.FinishedRetentionMinutes),
            DeadRetentionMinutes = new[] { DeadRetentionMinutes, maxima.DeadRetentionMinutes }.Min(),
        }.ToDefaults();
    }

    /// <summary>Converts the limits for the core.</summary>
    public DatabaseDefaults ToDefaults() => new()
    {
        RoutesMax = RoutesMax,
        JobsMax = JobsMax,
        JobBytesMax = JobMibMax * BytesPerMib,
        FinishedRetentionMs = FinishedRetentionMinutes * MsPerMinute,
        DeadRetentionMs = DeadRetentionMinutes * MsPerMinute,
    };
}
