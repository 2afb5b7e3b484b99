using TimeMachine.Grains.Cluster;
using TimeMachine.Local;

namespace TimeMachine.Silo.Hosting;

/// <summary>Warns if a node's directories are on a network share or a temporary disk.</summary>
internal static partial class UnsafeDisks
{
    public static void LogWarnings(NodeSettings node, ILogger logger)
    {
        string[] directories = node.AllowUnsafeDisk ? [] : [node.DataDirectory, node.LogDirectory];
        foreach (var group in directories.Select(Path.GetFullPath).GroupBy(DiskRisk.Find))
        {
            if (group.Key is { } risk)
            {
                LogRisk(logger, string.Join("' and '", group), risk.Place, risk.Danger);
            }
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The node's files in '{Directories}' are {Place}. {Danger} Move them to a persistent local disk or volume. To "
        + "accept the risk, set TimeMachine:" + DiskRisk.Setting + " to true.")]
    private static partial void LogRisk(ILogger logger, string directories, string place, string danger);
}
