using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.Node;

/// <summary>
/// Enforces the job and byte limits of databases. The usage is the last count of the vnodes that this node leads, plus
/// the jobs accepted since, plus the other nodes' last reports. Nodes report each database above 1/100 of a limit every
/// second, and again whenever it grows by 1/64 of a limit. So each node may exceed the limit by that 1/64.
/// </summary>
/// <param name="routes">Holds the records of the databases.</param>
/// <param name="defaults">The limits of databases whose records do not set them.</param>
/// <param name="count">Returns a database's usage in the vnodes that this node leads, given its UTF-8 name.</param>
internal sealed class DatabaseUsage(RouteTable routes, DatabaseDefaults defaults, Func<byte[], DatabaseUse> count)
{
    /// <summary>How long a silent node's report stays valid, in ms. Its vnodes have new leaders by then.</summary>
    private const int ReportLifeMs = 5_000;

    private const int RecountMs = 100;
    private const int StepsOfLimit = 64;
    private const int ReportedShare = 100;
    private const int ReportsMax = 4_096;
    private readonly Dictionary<string, Entry> _entries = [];
    private readonly Dictionary<NodeId, Report> _reports = [];
    private readonly Dictionary<string, DatabaseUse> _news = [];

    /// <summary>Counts a new job against its database. Returns None, or the limit that refuses it.</summary>
    public ErrorCode Admit(string name, int bytes, MonoMs now)
    {
        var (jobsMax, bytesMax) = LimitsOf(name);
        if (!_entries.TryGetValue(name, out var entry))
        {
            entry = new Entry(System.Text.Encoding.UTF8.GetBytes(name));
            _entries[name] = entry;
            entry.Recount(count, now);
        }

        var others = OthersOf(name, now);
        if (IsFull(entry, others, jobsMax, bytesMax) != ErrorCode.None && now - entry.CountedAt >= RecountMs)
        {
            entry.Recount(count, now);
        }

        var refusal = IsFull(entry, others, jobsMax, bytesMax);
        if (refusal == ErrorCode.None)
        {
            entry.Accept(bytes);
            var isStep = (entry.Unreported.Jobs * StepsOfLimit >= jobsMax)
                | (entry.Unreported.Bytes * StepsOfLimit >= bytesMax);
            if (isStep)
            {
                entry.Unreported = default;
                _news[name] = entry.Known;
            }
        }

        return refusal;
    }

    /// <summary>Replaces the counts with fresh totals of the vnodes that this node leads.</summary>
    /// <returns>The databases to report to the other nodes.</returns>
    public IReadOnlyCollection<KeyValuePair<string, DatabaseUse>> Recount(
        Dictionary<byte[], DatabaseUse> counted, MonoMs now)
    {
        _news.Clear();
        _entries.Clear();
        foreach (var (bytes, use) in counted)
        {
            var name = System.Text.Encoding.UTF8.GetString(bytes);
            var (jobsMax, bytesMax) = LimitsOf(name);
            _entries[name] = new Entry(bytes) { Known = use, CountedAt = now };
            if (_news.Count < ReportsMax
                && (use.Jobs >= jobsMax / ReportedShare || use.Bytes >= bytesMax / ReportedShare))
            {
                _news[name] = use;
            }
        }

        return TakeNews();
    }

    /// <summary>Returns and clears the databases that grew enough to be reported at once.</summary>
    public IReadOnlyCollection<KeyValuePair<string, DatabaseUse>> TakeNews()
    {
        if (_news.Count == 0)
        {
            return [];
        }

        KeyValuePair<string, DatabaseUse>[] news = [.. _news];
        _news.Clear();
        return news;
    }

    /// <summary>Encodes a report. If <paramref name="isWhole"/> is set, it replaces all earlier ones.</summary>
    public static void Write(
        ByteWriter writer, IReadOnlyCollection<KeyValuePair<string, DatabaseUse>> news, bool isWhole)
    {
        writer.Bool(isWhole);
        writer.VarInt(news.Count);
        foreach (var (name, use) in news)
        {
            writer.Bytes(System.Text.Encoding.UTF8.GetBytes(name));
            writer.VarI64(use.Jobs);
            writer.VarI64(use.Bytes);
        }
    }

    public ErrorCode OnReport(NodeId node, ReadOnlySpan<byte> bytes, MonoMs now)
    {
        var reader = new ByteReader(bytes);
        var isWhole = reader.Bool();
        var uses = new Dictionary<string, DatabaseUse>();
        for (var left = reader.VarInt(2 * ReportsMax); left > 0 && !reader.Failed; left--)
        {
            var name = System.Text.Encoding.UTF8.GetString(reader.Bytes(DatabaseLimits.NameBytesMax));
            uses[name] = new DatabaseUse(reader.VarI64(), reader.VarI64());
        }

        if (!reader.AtEnd)
        {
            return ErrorCode.MalformedFormat;
        }

        if (isWhole || !_reports.TryGetValue(node, out var report))
        {
            _reports[node] = new Report(uses, now);
            return ErrorCode.None;
        }

        foreach (var (name, use) in uses)
        {
            report.Uses[name] = use;
        }

        return ErrorCode.None;
    }

    private (long Jobs, long Bytes) LimitsOf(string name)
    {
        var record = routes.Databases.Of(name);
        return (record.JobsMax ?? defaults.JobsMax, record.JobBytesMax ?? defaults.JobBytesMax);
    }

    private DatabaseUse OthersOf(string name, MonoMs now)
    {
        var sum = default(DatabaseUse);
        foreach (var report in _reports.Values)
        {
            var isFresh = now - report.At < ReportLifeMs;
            sum += isFresh ? report.Uses.GetValueOrDefault(name) : default;
        }

        return sum;
    }

    private static ErrorCode IsFull(Entry entry, DatabaseUse others, long jobsMax, long bytesMax)
    {
        var all = entry.Known + others;
        return all.Jobs >= jobsMax ? ErrorCode.DatabaseJobsFull
            : all.Bytes >= bytesMax ? ErrorCode.DatabaseBytesFull
            : ErrorCode.None;
    }

    private sealed record Report(Dictionary<string, DatabaseUse> Uses, MonoMs At);

    private sealed class Entry(byte[] name)
    {
        public DatabaseUse Known { get; set; }

        public DatabaseUse Unreported { get; set; }

        public MonoMs CountedAt { get; set; }

        public void Accept(int bytes)
        {
            var one = new DatabaseUse(1, bytes);
            Known += one;
            Unreported += one;
        }

        public void Recount(Func<byte[], DatabaseUse> count, MonoMs now) => (Known, CountedAt) = (count(name), now);
    }
}
