using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>The usage of databases as the other nodes have last reported it.</summary>
internal sealed class UsageReports
{
    /// <summary>The most databases in a report.</summary>
    public const int DatabasesMax = 4_096;

    /// <summary>How long a silent node's report stays valid, in ms. Its vnodes have new leaders by then.</summary>
    public const int LifeMs = 5_000;

    private readonly Dictionary<NodeId, Report> _reports = [];

    /// <summary>Encodes a report. If <paramref name="isWhole"/> is set, it replaces all earlier ones.</summary>
    public static void Write(ByteWriter writer, List<(string Name, DatabaseUse Use)> uses, bool isWhole)
    {
        writer.Bool(isWhole);
        writer.VarInt(uses.Count);
        foreach (var (name, use) in uses)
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
        for (var left = reader.VarInt(2 * DatabasesMax); left > 0 && !reader.Failed; left--)
        {
            var name = System.Text.Encoding.UTF8.GetString(reader.Bytes(DatabaseLimits.NameBytesMax));
            uses[name] = new DatabaseUse(reader.VarI64(), reader.VarI64());
        }

        if (!reader.AtEnd)
        {
            return ErrorCode.MalformedFormat;
        }

        if (isWhole)
        {
            _reports[node] = new Report(uses, now);
            return ErrorCode.None;
        }

        foreach (var (name, use) in uses)
        {
            Set(node, name, use, now);
        }

        return ErrorCode.None;
    }

    /// <summary>Updates one database in a node's report.</summary>
    public void Set(NodeId node, string name, DatabaseUse use, MonoMs now)
    {
        var uses = _reports.TryGetValue(node, out var report) && now - report.At < LifeMs ? report.Uses : [];
        uses[name] = use;
        _reports[node] = new Report(uses, now);
    }

    public DatabaseUse SumOf(string name, MonoMs now)
    {
        var sum = default(DatabaseUse);
        foreach (var report in _reports.Values)
        {
            sum += now - report.At < LifeMs ? report.Uses.GetValueOrDefault(name) : default;
        }

        return sum;
    }

    private readonly record struct Report(Dictionary<string, DatabaseUse> Uses, MonoMs At);
}
