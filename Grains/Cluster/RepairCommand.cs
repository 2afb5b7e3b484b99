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
            return "tm node repair";
        }

        var directory = Path.GetFullPath(Path.Combine(options.Node.DataDirectory, "..", ".."));
        var argument = directory.Any(char.IsWhiteSpace) ? $"\"{directory}\"" : directory;
        return $"tm node repair --local {argument}";
    }
}
