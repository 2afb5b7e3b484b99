using System.Globalization;
using System.Text.RegularExpressions;

namespace TimeMachine.Chaos;

/// <summary>The attempts and claims of all nodes together, from their metrics.</summary>
internal sealed partial class NodeCounters
{
    // Metrics of a node's thread are up to a second old, on a busy machine older.
    private const int LateMs = 1_500;
    private const int ReadsMax = 40;
    private readonly SortedDictionary<string, long> _ended = new(StringComparer.Ordinal);

    private NodeCounters()
    {
    }

    /// <summary>Claims that were taken over from a previous leader, and may have been sent already.</summary>
    public long Inherited { get; private set; }

    /// <summary>Processes of nodes that have ended. Their counts are lost.</summary>
    public int Ends { get; private set; }

    /// <summary>Those of <see cref="Ends"/> that the other nodes had declared dead.</summary>
    public int Evictions { get; private set; }

    /// <summary>All attempts that ended.</summary>
    public long AllEnded => _ended.Values.Sum();

    /// <summary>Returns how many attempts ended with an outcome.</summary>
    /// <param name="outcome">The outcome's name in the metric.</param>
    public long Ended(string outcome) => _ended.GetValueOrDefault(outcome);

    /// <summary>Reads the counters once all nodes are ready and the counters no longer change.</summary>
    public static async Task<NodeCounters> ReadAsync(ChaosCluster cluster)
    {
        var last = await NowAsync(cluster.Nodes);
        for (var reads = 1; ; reads++)
        {
            await Task.Delay(LateMs);
            await cluster.WaitReadyAsync();
            var next = await NowAsync(cluster.Nodes);
            if (reads == ReadsMax || next.ToString() == last.ToString())
            {
                return next;
            }

            last = next;
        }
    }

    /// <summary>Reads the present counters of nodes.</summary>
    public static async Task<NodeCounters> NowAsync(IEnumerable<NodeProcess> nodes)
    {
        var counters = new NodeCounters();
        foreach (var node in nodes)
        {
            foreach (Match line in Lines().Matches(await node.ReadAsync("/metrics") ?? ""))
            {
                var count = long.Parse(line.Groups["count"].Value, CultureInfo.InvariantCulture);
                if (line.Groups["outcome"] is { Success: true, Value: var outcome })
                {
                    counters._ended[outcome] = counters.Ended(outcome) + count;
                }
                else
                {
                    counters.Inherited += count;
                }
            }

            counters.Ends += node.Ends;
            counters.Evictions += node.Evictions;
        }

        return counters;
    }

    /// <summary>Returns the difference between later counters and these. The counts are too low if a process has
    /// ended in between.</summary>
    public NodeCounters Until(NodeCounters later)
    {
        var between = new NodeCounters
        {
            Inherited = later.Inherited - Inherited,
            Ends = later.Ends - Ends,
            Evictions = later.Evictions - Evictions,
        };
        foreach (var (outcome, count) in later._ended)
        {
            between._ended[outcome] = count - Ended(outcome);
        }

        return between;
    }

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"attempts {string.Join(", ", _ended.Where(static entry => entry.Value > 0).Select(TextOf))}; claims inherited "
        + $"{Inherited:N0}; processes ended {Ends}, of them declared dead {Evictions}");

    private static string TextOf(KeyValuePair<string, long> ended) =>
        string.Create(CultureInfo.InvariantCulture, $"{ended.Key} {ended.Value:N0}");

    [GeneratedRegex(
        """
        ^timemachine_(attempt_seconds_count\{[^}]*outcome="(?<outcome>\w+)"[^}]*\}|claims_inherited_total\S*)
        \x20(?<count>\d+)
        """,
        RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Lines();
}
