using TimeMachine.Core.Node;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.Repair;

namespace TimeMachine.Grains.Offline;

/// <summary>Repairs the directories of a stopped node.</summary>
public static class OfflineRepair
{
    /// <summary>The name of the system group among the arguments. Vnodes have their numbers.</summary>
    public const string SystemGroup = "system";

    /// <summary>Runs the repair, and prints its report.</summary>
    /// <param name="node">The node's settings.</param>
    /// <param name="lastCopies">Vnodes with several replicas, of which the operator states that none is intact.</param>
    /// <param name="output">Receives the report.</param>
    /// <returns>The exit status: 0, or 1 if damaged replicas are left to other nodes.</returns>
    /// <exception cref="IOException">The node runs, or a file cannot be used.</exception>
    /// <exception cref="InvalidDataException">The directories cannot be repaired.</exception>
    /// <exception cref="FormatException">A name in <paramref name="lastCopies"/> is no vnode.</exception>
    public static int Run(NodeServiceOptions node, IReadOnlyList<string> lastCopies, TextWriter output)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(output);
        var data = Path.GetFullPath(node.Node.DataDirectory);
        var log = Path.GetFullPath(node.Node.LogDirectory);
        List<GroupId> groups = [.. lastCopies.Select(GroupOf)];
        if (!Directory.Exists(data) && !Directory.Exists(log))
        {
            throw new IOException($"There is no node in '{data}'. Give its settings with --config, or use --local.");
        }

        using var locked = Lock(data, log);
        var plan = ReadPlan(data);
        if (plan is null && groups.Count > 0)
        {
            throw new InvalidDataException(
                "--last-copy needs the node's copy of the plan, which is lost. Use another node.");
        }

        if (groups.Exists(group => group.Value > plan!.VNodeCount))
        {
            throw new FormatException($"--last-copy takes the number of a vnode, from 0 to {plan!.VNodeCount - 1}.");
        }

        // The repaired files have the floor's level, so the other nodes could not work with this one.
        if (plan is { Nodes.Count: > 1, Level: < ClusterPlan.LevelFloor })
        {
            throw new InvalidDataException(
                $"A repair needs feature level {ClusterPlan.LevelFloor}, and the cluster is at {plan.Level}. Upgrade "
                + "all nodes first. Nothing was changed.");
        }

        var known = plan?.Find(node.Node.Name);
        var report = new NodeRepair(RealFileSystem.EndingTheProcess(), new RepairOptions
        {
            DataDirectory = data,
            LogDirectory = log,
            Log = node.Log.ToOptions(0),
            JobStore = node.JobStore,
            Now = new UnixMs(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()),
            Known = known is null || node.Node.AcceptsOlderCopy ? default : new DiskMark(known.Disk, known.Batch),
            LastCopies = groups,
            MayHavePeers = plan is { Nodes.Count: > 1, ReplicaTarget: > 1 },
            VNodeCount = plan is { Nodes.Count: 1 } ? plan.VNodeCount : 0,
        }).Run();
        output.Write(report.Text);
        if (report.File is { } file)
        {
            output.WriteLine($"The whole report is in {file}.");
        }

        return report.LeftToPeers.Count == 0 ? 0 : 1;
    }

    /// <summary>Refuses the start of a node whose directories are partly old and partly new.</summary>
    /// <exception cref="InvalidDataException">A repair was interrupted.</exception>
    internal static void CheckFinished(NodeMachineOptions node, IFileSystem files)
    {
        var directories = new RepairOptions
        {
            DataDirectory = node.DataDirectory,
            LogDirectory = node.LogDirectory,
            Now = default,
        };
        if (new NodeRepair(files, directories).IsInterrupted)
        {
            throw new InvalidDataException(
                $"A repair of '{node.DataDirectory}' was interrupted. To finish it, run: {node.RepairCommand}");
        }
    }

    private static GroupId GroupOf(string name) => name switch
    {
        SystemGroup => new GroupId(0),
        _ when ushort.TryParse(name, out var vnode) => new GroupId(vnode + 1),
        _ => throw new FormatException($"--last-copy takes the number of a vnode or '{SystemGroup}', not '{name}'."),
    };

    private static DirectoryLock Lock(string data, string log)
    {
        try
        {
            return DirectoryLock.Take(data, log);
        }
        catch (DirectoryInUseException error)
        {
            throw new IOException($"{error.Message} Stop the node before you repair it.", error);
        }
    }

    private static ClusterPlan? ReadPlan(string data)
    {
        try
        {
            return ClusterCopy.Read(data)?.Plan;
        }
        catch (IOException)
        {
            // A single node can be repaired without its plan.
            return null;
        }
    }
}
