using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Backups;

/// <summary>A page to restore.</summary>
[DisplayName("a page to restore")]
internal sealed record RestorePageRequest : IJsonBody<RestorePageRequest>
{
    /// <summary>The <c>data</c> of the page. If it is absent, nothing is restored, but new versions will be higher than
    /// those in the backup.</summary>
    public byte[]? Data { get; set; }

    /// <summary>The highest offset of all pages of the backup. At most 2^36, so that a wrong number leaves room for
    /// further restores.</summary>
    /// <example>0</example>
    [Required, Range(0, long.MaxValue)]
    public long? Offset { get; set; }

    /// <summary>True if <c>offset</c> comes from a backup whose checksum was verified. It may then be up to
    /// 2^37 - 2^32.</summary>
    public bool? OffsetVerified { get; set; }

    /// <summary>Jobs that were due before this time expire: milliseconds since 1970, or RFC 3339. If it is absent, all
    /// overdue jobs that are not in doubt are sent when their routes are resumed.</summary>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.Text)]
    public long? ExpireBefore { get; set; }

    /// <summary>True to restore jobs that were cancelled in this cluster after the backup.</summary>
    public bool? RestoreCancelled { get; set; }

    /// <summary>True to refuse routes, jobs and schedules for which the limits of their database leave no room.
    /// </summary>
    public bool? CheckLimits { get; set; }

    /// <summary>True if the cluster was empty when the restore began. Otherwise it may have ended the records that it
    /// lacks, so jobs come back in doubt, and schedules paused.</summary>
    public bool? NewCluster { get; set; }

    /// <summary>True if the old nodes have neither run nor changed anything since the backup began. Jobs and schedules
    /// then come back as they were, and the times since the backup count as missed.</summary>
    public bool? StayedStopped { get; set; }

    /// <summary>True to replace existing routes with those of the backup, and to pause them.</summary>
    public bool? ReplaceRoutes { get; set; }

    /// <summary>Restore only this database.</summary>
    public string? Db { get; set; }

    /// <summary>Routes that have sent nothing since the backup began. Their overdue jobs do not count as attempted.
    /// </summary>
    [MaxLength(RestoreRules.StayedPausedMax)]
    public List<PausedRouteRequest?>? StayedPaused { get; set; }
}

/// <summary>A route.</summary>
internal sealed record PausedRouteRequest
{
    /// <summary>The database.</summary>
    [Required]
    public string? Db { get; set; }

    /// <summary>The id.</summary>
    [Required]
    public string? Id { get; set; }
}
