namespace TimeMachine.Client;

/// <summary>The number of jobs that match a filter.</summary>
/// <param name="Total">The number in all states.</param>
/// <param name="States">The number in each state.</param>
/// <param name="IsExact">False if counting ran out of time. The numbers are then lower bounds.</param>
public sealed record JobCount(
    long Total, IReadOnlyDictionary<JobState, long> States, [property: JsonPropertyName("exact")] bool IsExact);

/// <summary>The number of jobs of one collection or route.</summary>
/// <param name="Name">The collection, or the id of the route.</param>
/// <param name="Total">The number in all states.</param>
/// <param name="States">The number in each state.</param>
public sealed record GroupCount(string Name, long Total, IReadOnlyDictionary<JobState, long> States);

/// <summary>The number of dead and unknown jobs with one reason.</summary>
/// <param name="Reason">Use it as <see cref="JobSearch.Reason"/> to select these jobs.</param>
/// <param name="Total">The number in both states.</param>
/// <param name="States">The number in each state.</param>
public sealed record ReasonCount(string Reason, long Total, IReadOnlyDictionary<JobState, long> States);

/// <summary>The numbers of dead and unknown jobs for each reason.</summary>
/// <param name="Reasons">Up to 100 reasons, with the most frequent first.</param>
/// <param name="Other">The number of counted jobs that the list leaves out.</param>
/// <param name="IsExact">False if counting ran out of time, or there were more than 1,000 reasons. The numbers of the
/// reasons are then lower bounds.</param>
public sealed record ReasonCounts(
    IReadOnlyList<ReasonCount> Reasons, long Other, [property: JsonPropertyName("exact")] bool IsExact);

/// <summary>The numbers of unfinished jobs that are due in consecutive steps of time.</summary>
/// <param name="From">When the first step begins.</param>
/// <param name="Step">The length of each step.</param>
/// <param name="Counts">One number for each step.</param>
/// <param name="IsExact">False if counting ran out of time. The numbers are then lower bounds.</param>
public sealed record DueCounts(
    DateTimeOffset From,
    [property: JsonPropertyName("step_ms")] TimeSpan Step,
    IReadOnlyList<long> Counts,
    [property: JsonPropertyName("exact")] bool IsExact);

internal sealed record GroupCountPage(IReadOnlyList<GroupCount> Groups, string? Cursor);
