using System.Runtime.InteropServices;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Simulation.Checkers.Search;

/// <summary>The counts that one query must return, kept up to date from the changes of the rows.</summary>
/// <param name="length">The number of counts for each name: states, or steps of a histogram.</param>
internal sealed class ExpectedCounts(int length)
{
    private readonly Dictionary<string, long[]> _byName = [];
    private int _nonZeroCount;

    /// <summary>Counts a job (sign 1), or stops counting it (sign -1).</summary>
    public void Add((string Name, long Index) cell, int sign)
    {
        var counts = CollectionsMarshal.GetValueRefOrAddDefault(_byName, cell.Name, out _) ??= new long[length];
        _nonZeroCount -= counts[cell.Index] != 0 ? 1 : 0;
        counts[cell.Index] += sign;
        _nonZeroCount += counts[cell.Index] != 0 ? 1 : 0;
    }

    /// <summary>Returns whether a result has exactly these counts. Groups of zeros may be missing.</summary>
    public bool Matches(IReadOnlyList<CountedGroup> groups)
    {
        var nonZeroCount = 0;
        for (var at = 0; at < groups.Count; at++)
        {
            var found = groups[at].Counts as long[] ?? [.. groups[at].Counts];
            var foundCount = found.Length - found.AsSpan().Count(0);
            if (_byName.TryGetValue(groups[at].Name, out var known) ? !found.SequenceEqual(known) : foundCount > 0)
            {
                return false;
            }

            nonZeroCount += foundCount;
        }

        return nonZeroCount == _nonZeroCount;
    }

    /// <inheritdoc/>
    public override string ToString() =>
        string.Join(' ', _byName.Select(pair => $"{pair.Key}[{string.Join(',', pair.Value)}]"));
}
