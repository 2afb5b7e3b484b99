namespace TimeMachine.Core.Jobs.Search;

/// <summary>Adds up jobs by their <see cref="FailureReason"/>, in limited memory.</summary>
public sealed class ReasonCounts
{
    /// <summary>With more reasons, the rarer half is forgotten. Frequent reasons then still come out on top.</summary>
    public const int ReasonsMax = 1_000;

    private readonly Dictionary<string, long[]> _byReason = [];

    /// <summary>The number of reasons that are remembered.</summary>
    public int ReasonCount => _byReason.Count;

    /// <summary>The number of jobs that were added, including those of forgotten reasons.</summary>
    public long JobCount { get; private set; }

    /// <summary>Whether reasons were forgotten. The counts are then lower bounds.</summary>
    public bool HasForgotten { get; private set; }

    public void Add(IEnumerable<CountedGroup> groups)
    {
        foreach (var group in groups)
        {
            for (var i = 0; i < group.Counts.Count; i++)
            {
                Add(group.Name, (JobState)(i + 1), group.Counts[i]);
            }
        }
    }

    public void Add(string reason, JobState state, long count)
    {
        if (!_byReason.TryGetValue(reason, out var counts))
        {
            MakeRoom();
            counts = new long[StateSet.StateCount];
            _byReason.Add(reason, counts);
        }

        counts[(int)state - 1] += count;
        JobCount += count;
    }

    /// <summary>Returns the groups with the most jobs first, and equal ones in the order of their reasons.</summary>
    public List<CountedGroup> ToList()
    {
        var groups = new List<CountedGroup>(_byReason.Count);
        foreach (var (reason, counts) in _byReason)
        {
            groups.Add(new CountedGroup(reason, counts));
        }

        groups.Sort(static (left, right) => right.Total.CompareTo(left.Total) is not 0 and var order
            ? order
            : string.CompareOrdinal(left.Name, right.Name));
        return groups;
    }

    private void MakeRoom()
    {
        if (_byReason.Count == ReasonsMax)
        {
            ToList()[(ReasonsMax / 2)..].ForEach(group => _byReason.Remove(group.Name));
            HasForgotten = true;
        }
    }
}
