using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Backups;

/// <summary>A page to restore.</summary>
[DisplayName("a page to restore")]
internal sealed record RestorePageRequest : IJsonBody<RestorePageRequest>
{
    /// <summary>The <c>data</c> of the page. If it is absent, nothing is restored, but new versions will be higher than
    /// those in the backup.</summary>
    public byte[]? Data { get; set; }

    /// <summary>The highest offset of all pages of the backup.</summary>
    /// <example>0</example>
    [Required, Range(0, long.MaxValue)]
    public long? Offset { get; set; }

    /// <summary>Jobs that were due before this time expire: milliseconds since 1970, or RFC 3339. If it is absent, all
    /// overdue jobs are sent when their routes are resumed.</summary>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.Text)]
    public long? ExpireBefore { get; set; }

    /// <summary>True to restore jobs that were cancelled in this cluster after the backup.</summary>
    public bool? RestoreCancelled { get; set; }

    /// <summary>Restore only this database.</summary>
    public string? Db { get; set; }
}
