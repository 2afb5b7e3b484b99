using TimeMachine.Grains.Messages;

namespace TimeMachine.Grains.Cluster;

/// <summary>Names the command that repairs a node's directories if no other node has a copy.</summary>
internal static class RepairCommand
{
    /// <summary>Returns the command for this node. A local node's data directory is <c>DIRECTORY/node1/data</c>.
    /// </summary>
    public static string Of(NodeServiceOptions options)
    {
        if (options.Use == NodeUse.Cluster)
        {
            return options.SettingsFile.Length == 0
                ? "tm node repair"
                : ShellCommand.Of($"tm node repair --config {options.SettingsFile}");
        }

        var directory = Path.GetFullPath(Path.Combine(options.Node.DataDirectory, "..", ".."));
        return ShellCommand.Of($"tm node repair --local {directory}");
    }
}
