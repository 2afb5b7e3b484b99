namespace TimeMachine.Core.Jobs.Search;

/// <summary>A collection, route, database or reason, with its number of jobs in each state. The counts are in the order
/// of <see cref="JobState"/>.</summary>
public sealed record CountedGroup(string Name, IReadOnlyList<long> Counts)
{
    /// <summary>The number of jobs in all states.</summary>
    public long Total
    {
        get
        {
            var total = 0L;
            for (var i = 0; i < Counts.Count; i++)
            {
                total += Counts[i];
            }

            return total;
        }
    }
}
