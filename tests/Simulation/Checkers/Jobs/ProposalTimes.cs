namespace TimeMachine.Simulation.Checkers.Jobs;

/// <summary>When each leader accepted its entries, in microseconds of true time. If its log is full or slow, an entry
/// is appended much later.</summary>
public sealed class ProposalTimes
{
    private readonly Dictionary<(GroupId Group, Term Term), List<(LogIndex Last, long AtUs)>> _ends = [];

    /// <summary>Records the last index in a leader's memory. Called in each turn of the leader.</summary>
    public void Note(GroupId group, Term term, LogIndex last, long nowUs)
    {
        if (!_ends.TryGetValue((group, term), out var ends))
        {
            _ends[(group, term)] = ends = [];
        }

        if (ends.Count == 0 || ends[^1].Last < last)
        {
            ends.Add((last, nowUs));
        }
    }

    /// <summary>Returns when an entry was first in its leader's memory; null if it was never seen there.</summary>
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
