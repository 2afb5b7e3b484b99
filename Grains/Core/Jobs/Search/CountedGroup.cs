namespace TimeMachine.Core.Jobs.Search;

/// <summary>A collection or a route, with the number of its jobs in each state, in the order of their numbers.
/// </summary>
public sealed record CountedGroup(string Name, IReadOnlyList<long> Counts);
