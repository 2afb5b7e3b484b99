using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Bulk;

/// <summary>Selects jobs. A job must meet every condition that is set.</summary>
[DisplayName("a filter")]
internal sealed record FilterSpecRequest
{
    /// <summary>Only jobs of this collection.</summary>
    /// <example>orders</example>
    [Name]
    public string? Collection { get; set; }

    /// <summary>Only jobs of this route.</summary>
    [Name]
    public string? Route { get; set; }

    /// <summary>Only jobs in one of these states. By default, <c>cancel</c> takes all unfinished jobs, <c>run</c>
    /// scheduled and retrying ones, <c>move</c> scheduled ones, <c>redrive</c> dead and unknown ones, <c>replay</c>
    /// delivered ones that have kept their meta, and <c>delete</c> all. With the reason <c>in_doubt</c>, <c>cancel</c>
    /// takes unknown jobs. A redrive skips jobs in doubt, unless it names that reason or only <c>unknown</c>.</summary>
    public List<string>? States { get; set; }

    /// <summary>Only jobs whose ids begin with this text.</summary>
    public string? IdPrefix { get; set; }

    /// <summary>Only jobs with this id after any key in braces: <c>42</c> selects <c>{a}42</c>.</summary>
    public string? LaneId { get; set; }

    /// <summary>Only jobs that have all of these tags.</summary>
    [JsonConverter(typeof(TagsConverter))]
    public IReadOnlyDictionary<string, string>? Tags { get; set; }

    /// <summary>Only dead and unknown jobs with exactly this <c>reason</c>.</summary>
    public string? Reason { get; set; }

    /// <summary>Only jobs that are due at this time or later: milliseconds since 1970, or an RFC 3339 time.</summary>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? DueFrom { get; set; }

    /// <summary>Only jobs that are due before this time.</summary>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? DueTo { get; set; }

    /// <summary>Only jobs that finished at this time or later.</summary>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? FinishedFrom { get; set; }

    /// <summary>Only jobs that finished before this time.</summary>
    [JsonConverter(typeof(TimeConverter)), DataType(DataType.DateTime)]
    public long? FinishedTo { get; set; }

    public JobSelector ToSelector() => new()
    {
        Collection = Collection,
        Route = Route,
        States = [.. (States ?? []).Select(JobStateConverter.Parse)],
        IdPrefix = IdPrefix,
        LaneId = LaneId,
        Tags = Tags,
        Reason = Reason,
        DueFromMs = DueFrom,
        DueToMs = DueTo,
        FinishedFromMs = FinishedFrom,
        FinishedToMs = FinishedTo,
    };
}
