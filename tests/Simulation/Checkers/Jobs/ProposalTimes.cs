namespace TimeMachine.Simulation.Checkers.Jobs;

/// <summary>Records when each leader accepted its entries, in microseconds of true time. A full or slow log appends
/// them much later.</summary>
public sealed class ProposalTimes
{
    private readonly Dictionary<(GroupId Group, Term Term), List<(LogIndex Last, long AtUs)>> _ends = [];

    /// <summary>The last call for each group, by its number. Most turns repeat it.</summary>
    private (Term Term, LogIndex Last)[] _noted = [];

    /// <summary>Records the index of a leader's newest entry. Call it in each turn that may propose a claim.</summary>
    public void Note(GroupId group, Term term, LogIndex last, long nowUs)
    {
        if (group.Value >= _noted.Length)
        {
            Array.Resize(ref _noted, group.Value + 1);
        }

        if (_noted[group.Value] == (term, last))
        {
            return;
        }

        _noted[group.Value] = (term, last);
        if (!_ends.TryGetValue((group, term), out var ends))
        {
            _ends[(group, term)] = ends = [];
        }

        if (ends.Count == 0 || ends[^1].Last < last)
        {
            ends.Add((last, nowUs));
        }
    }

    /// <summary>Returns the time at which the leader accepted an entry, or null if none was recorded.</summary>
    public long? Find(GroupId group, Term term, LogIndex index)
    {
        if (!_ends.TryGetValue((group, term), out var ends))
        {
            return null;
        }

        var first = ends.FindLastIndex(end => end.Last < index) + 1;
        return first < ends.Count ? ends[first].AtUs : null;
    }
}
