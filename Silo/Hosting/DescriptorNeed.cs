using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>The file descriptors without which a node cannot run. Connections of clients and recipients need more.
/// </summary>
/// <param name="Stores">Those for the job stores.</param>
/// <param name="Log">Those for the log.</param>
internal sealed record DescriptorNeed(int Stores, int Log)
{
    /// <summary>.NET keeps two for each assembly. The rest is for the SQL database, the peers and merges, and 48
    /// are the reserve that webhooks leave free.</summary>
    private const int OfProcess = 368;

    /// <summary>A segment keeps its keys and its values open.</summary>
    private const int OfSegment = 2;

    /// <summary>The segment that is written, and the one that is prepared.</summary>
    private const int ActiveLogSegments = 2;

    public int Total => OfProcess + Stores + Log;

    /// <summary>Counts the files that the node will open. It only lists directories.</summary>
    /// <exception cref="IOException">A directory cannot be listed.</exception>
    public static DescriptorNeed Of(SiloSettings settings)
    {
        // The setting counts only for an empty disk: in a large cluster, a node has only a share of the vnodes.
        var replicas = DiskNames.Directories(Path.Combine(settings.Node.DataDirectory, "store"));
        var segments = replicas.Count == 0
            ? settings.Node.VNodes + 1
            : replicas.Sum(replica => Math.Max(1, DiskNames.Directories(replica).SelectMany(DiskNames.Files)
                .Count(static file => file.EndsWith(".data.z", StringComparison.Ordinal))));
        var reserved = settings.NodeOptions.CountReservedSegments() + ActiveLogSegments;
        return new DescriptorNeed(
            OfSegment * segments, Math.Max(reserved, DiskNames.Files(settings.Node.LogDirectory).Count));
    }

    /// <summary>Returns the message for a limit that is too low; null if the limit is enough.</summary>
    public string? Refuse(int limit) => limit >= Total
        ? null
        : $"The node needs at least {Total} file descriptors ({Stores} for its job stores, {Log} for its log, "
            + $"{OfProcess} for the process), but its limit is {limit}. Nothing was changed. Raise the limit, best to "
            + "65536: 'ulimit -n 65536' in a shell, 'LimitNOFILE=65536' for systemd, or '--ulimit nofile=65536' for "
            + "Docker.";
}
