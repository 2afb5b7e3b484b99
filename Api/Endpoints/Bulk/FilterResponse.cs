using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Bulk;

/// <summary>The conditions of a bulk operation.</summary>
internal readonly struct FilterResponse(JobSelector selector)
{
    /// <summary>Only jobs of this collection.</summary>
    public string? Collection => selector.Collection;

    /// <summary>Only jobs of this route.</summary>
    public string? Route => selector.Route;

    /// <summary>Only jobs in one of these states.</summary>
    public IEnumerable<string>? States =>
        selector.States.IsEmpty ? null : selector.States.Select(JobStateConverter.WordOf);

    /// <summary>Only jobs whose ids begin with this text.</summary>
    public string? IdPrefix => selector.IdPrefix;

    /// <summary>Only jobs with this id after any key in braces.</summary>
    public string? LaneId => selector.LaneId;

    /// <summary>Only jobs that have all of these tags.</summary>
    public IReadOnlyDictionary<string, string>? Tags => selector.Tags;

    /// <summary>Only dead and unknown jobs with this reason.</summary>
    public string? Reason => selector.Reason;

    /// <summary>Only jobs that are due at this time or later, in milliseconds since 1970.</summary>
    public long? DueFrom => selector.DueFromMs;

    /// <summary>Only jobs that are due before this time, in milliseconds since 1970.</summary>
    public long? DueTo => selector.DueToMs;

    /// <summary>Only jobs that finished at this time or later, in milliseconds since 1970.</summary>
    public long? FinishedFrom => selector.FinishedFromMs;

    /// <summary>Only jobs that finished before this time, in milliseconds since 1970.</summary>
    public long? FinishedTo => selector.FinishedToMs;
}
