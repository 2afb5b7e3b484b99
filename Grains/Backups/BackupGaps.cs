using System.Text.Json.Nodes;

namespace TimeMachine.Grains.Backups;

/// <summary>The parts of a cluster that a partial backup has skipped. Format: docs/formats/backup.md.</summary>
/// <param name="VNodes">The skipped vnodes, ascending. The backup may have some of their jobs and schedules.</param>
/// <param name="VNodeCount">The number of vnodes of the cluster.</param>
/// <param name="LacksSystemGroup">Whether routes, API keys and the limits of databases were skipped.</param>
public sealed record BackupGaps(IReadOnlyList<int> VNodes, int VNodeCount, bool LacksSystemGroup)
{
    internal const string VNodesField = "skipped_vnodes";
    private const string CountField = "vnode_count";
    private const string SystemField = "skipped_system_group";
    private const int NamesMax = 16;

    /// <summary>Returns the object of a sentence such as "The backup lacks ...".</summary>
    public override string ToString()
    {
        const string SystemPart = "the routes, API keys and limits of databases";
        if (VNodes.Count == 0)
        {
            return SystemPart;
        }

        var noun = VNodes.Count == 1 ? "vnode" : "vnodes";
        var names = string.Join(", ", VNodes.Take(NamesMax));
        var others = VNodes.Count > NamesMax ? $" and {VNodes.Count - NamesMax} more" : "";
        var jobs = $"the jobs and schedules of {noun} {names}{others} (of {VNodeCount})";
        return LacksSystemGroup ? $"{jobs}, and {SystemPart}" : jobs;
    }

    /// <exception cref="InvalidDataException">A field is malformed, or the line names no part.</exception>
    internal static BackupGaps Read(BackupLine line)
    {
        var count = (int)line.NumberOf(CountField, int.MaxValue);
        var vnodes = line.NumbersOf(VNodesField, "vnodes", max: count - 1).ConvertAll(static vnode => (int)vnode);
        var lacksSystemGroup = line.FlagOf(SystemField);
        return vnodes.Count > 0 || lacksSystemGroup
            ? new BackupGaps(vnodes, count, lacksSystemGroup)
            : throw line.Refusal("no skipped part is named");
    }

    internal JsonObject ToLine() => new()
    {
        [VNodesField] = new JsonArray([.. VNodes.Select(static vnode => (JsonNode)vnode)]),
        [CountField] = VNodeCount,
        [SystemField] = LacksSystemGroup,
    };
}
