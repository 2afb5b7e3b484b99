using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Backups;

/// <summary>A page with which to fill losses.</summary>
[DisplayName("a page to fill losses with")]
internal sealed record FillPageRequest : IJsonBody<FillPageRequest>
{
    /// <summary>The <c>data</c> of the page. If it is absent, the response describes the losses.</summary>
    public byte[]? Data { get; set; }

    /// <summary>When the backup began: milliseconds since 1970, or RFC 3339. It identifies the backup, which fills only
    /// later losses.</summary>
    [Required, JsonConverter(typeof(TimeConverter)), DataType(DataType.Text)]
    public long? BegunAt { get; set; }

    /// <summary>The highest offset of all pages of the backup. At most 2^36.</summary>
    /// <example>0</example>
    [Required, Range(0, long.MaxValue)]
    public long? Offset { get; set; }

    /// <summary>True if <c>offset</c> comes from a backup whose checksum was verified. It may then be up to
    /// 2^37 - 2^32.</summary>
    public bool? OffsetVerified { get; set; }

    /// <summary>Fill only this database. Set it too if the backup has only one.</summary>
    public string? Db { get; set; }

    /// <summary>True, without <c>data</c>, once all pages were sent. This backup then fills the present losses no more.
    /// </summary>
    public bool? Complete { get; set; }
}
