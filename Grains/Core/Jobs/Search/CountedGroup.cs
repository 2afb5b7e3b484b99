namespace TimeMachine.Core.Jobs.Search;

/// <summary>A collection or a route, with its number of jobs in each state. The counts are in the order of
/// <see cref="JobState"/>.</summary>
public sealed record CountedGroup(string Name, IReadOnlyList<long> Counts);
