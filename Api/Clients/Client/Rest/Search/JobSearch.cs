namespace TimeMachine.Client;

/// <summary>Selects jobs for a search, a count, a bulk operation or events. A job must meet each condition that is not
/// null. A window of times includes its start, but not its end.</summary>
public sealed record JobSearch
{
    /// <summary>Selects jobs of this collection.</summary>
    public string? Collection { get; init; }

    /// <summary>Selects jobs of the route with this id.</summary>
    public string? Route { get; init; }

    /// <summary>Selects jobs in one of these states. At least one is required.</summary>
    public IReadOnlyList<JobState>? States { get; init; }

    /// <summary>Selects jobs whose ids begin with this text.</summary>
    public string? IdPrefix { get; init; }

    /// <summary>Selects jobs with this id after any key in braces: <c>42</c> selects <c>{ada}42</c>. Events
    /// refuse it.</summary>
    public string? LaneId { get; init; }

    /// <summary>Selects jobs with all of these tags. At least one is required.</summary>
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>Selects dead and unknown jobs with exactly this reason. Events refuse it.</summary>
    public string? Reason { get; init; }

    /// <summary>Selects jobs that are, or were last, due at this time or later.</summary>
    public DateTimeOffset? DueFrom { get; init; }

    /// <summary>Selects jobs that are, or were last, due before this time.</summary>
    public DateTimeOffset? DueTo { get; init; }

    /// <summary>Selects jobs that finished at this time or later.</summary>
    public DateTimeOffset? FinishedFrom { get; init; }

    /// <summary>Selects jobs that finished before this time.</summary>
    public DateTimeOffset? FinishedTo { get; init; }

    /// <summary>Selects the jobs that have a tag. Use <c>with</c> to add further conditions.</summary>
    public static JobSearch ByTag(string tag, string value) =>
        new() { Tags = new Dictionary<string, string> { [tag] = value } };

    internal string ToQuery(params IEnumerable<(string Name, string? Value)> more) => RestPath.QueryOf(
    [
        ("collection", Collection),
        ("route", Route),
        ("state", States is null ? null : string.Join(',', States.Select(JobStates.RestName))),
        ("id_prefix", IdPrefix),
        ("lane_id", LaneId),
        ("tags", Tags is null ? null : TagsConverter.TextOf(Tags)),
        ("reason", Reason),
        ("due_from", TimeConverter.TextOf(DueFrom)),
        ("due_to", TimeConverter.TextOf(DueTo)),
        ("finished_from", TimeConverter.TextOf(FinishedFrom)),
        ("finished_to", TimeConverter.TextOf(FinishedTo)),
        .. more,
    ]);
}
