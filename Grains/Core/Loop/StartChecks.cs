using System.IO;
using System.Linq;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <summary>Finds out at a start whose disk this is, and which of its replicas have no other copy.</summary>
internal static class StartChecks
{
    /// <summary>Reads the identity; an empty disk gets a new one. A lost one is derived from the log and the stores.
    /// If that fails, the disk stays unchanged, because it may hold the only copy of some data.</summary>
    public static NodeIdentity ReadIdentity(LoopPorts ports, NodeLoopOptions options)
    {
        var disk = ports.Disk;
        if (disk.ReadIdentity(out var exists) is { } identity)
        {
            return identity;
        }

        if (exists || disk.HasData)
        {
            if (DeriveIdentity(ports, options) is { } derived)
            {
                ports.Observer.OnIdentityDerived();
                return derived;
            }

            throw new InvalidDataException(
                $"'{options.DataDirectory}' has no identity that can be read, but there is data in it or in "
                + $"'{options.LogDirectory}'. Nothing was changed. Check that the volumes of both are mounted, or "
                + "restore what is missing. Only if other nodes have copies of all vnodes, you may remove both "
                + "directories: the node then starts as a new one, and the others fill it. If no copy exists, keep "
                + $"what can still be read: {options.RepairCommand}");
        }

        identity = new NodeIdentity(options.NewTag, IsFormed: false);
        disk.WriteIdentity(identity);
        return identity;
    }

    /// <summary>Checks that the node needs nothing from the sectors of its log that cannot be read. A later read may
    /// succeed, so they must not cost a replica.</summary>
    public static void CheckReadable(
        IReadOnlyList<SegmentImage> images, LogRecoveryResult recovered, bool isLost, NodeLoopOptions options)
    {
        var isWhole = !isLost && !recovered.IsTailCut
            && recovered.Groups.All(static group => group.Status == GroupCondition.Ok);
        foreach (var image in images)
        {
            foreach (var (offset, length) in image.BadSectors)
            {
                var mayHideBatch = image.Slot == recovered.TailSlot
                    && offset <= recovered.TailOffset && recovered.TailOffset < offset + length;
                if (!isWhole || mayHideBatch)
                {
                    throw new IOException(
                        $"The file {image.Slot:D5}.log in '{options.LogDirectory}' cannot be read at byte {offset}. "
                        + "Nothing was changed. Check the disk, and start again. If the error stays, and no other "
                        + $"node has a copy, keep what can still be read: {options.RepairCommand}");
                }
            }
        }
    }

    /// <summary>Checks that this version can read a store. A newer format does not count as damage.</summary>
    public static void CheckFormat(GroupId group, IRowStore rows, NodeLoopOptions options)
    {
        if (AppliedPoint.IsIn(rows) && !AppliedPoint.TryRead(rows, out _))
        {
            throw new InvalidDataException(
                $"The rows of group {group} in '{options.DataDirectory}' have a format that this version "
                + "cannot read. No job was changed. Start the version that wrote them.");
        }
    }

    /// <summary>Checks that the disk belongs to this node. A mismatch means that the cluster's plan was lost: peers
    /// would look for these replicas on another node.</summary>
    public static void CheckHome(ReplicaId replica, Configuration? configuration, NodeLoopOptions options)
    {
        if (configuration is not null && configuration.TryGet(replica, out var member) && member.Node != options.Self)
        {
            throw new InvalidDataException(
                $"'{options.DataDirectory}' is the disk of node {member.Node}, and this is to be node "
                + $"{options.Self}: the plan of the cluster is another one than this disk was written under. Nothing "
                + "was changed.");
        }
    }

    /// <summary>Returns whether a replica was created with the cluster. All later ones begin as learners.</summary>
    public static bool IsOfFormation(ReplicaId replica, NodeLoopOptions options) =>
        (replica.Value & uint.MaxValue) <= (ulong)options.Node.VNodeCount + 1;

    /// <summary>Returns the newest configuration in a group's log; null if none can be read.</summary>
    public static Configuration? NewestConfigurationOf(RecoveredGroup group)
    {
        var bytes = group.BaseConfiguration;
        foreach (var entry in group.Readable)
        {
            if ((EntryKind)entry.Kind == EntryKind.Configuration)
            {
                bytes = entry.Payload;
            }
        }

        return Configuration.TryDecode(bytes.Span, out var configuration) ? configuration : null;
    }

    /// <summary>The tag is both the log's id and a part of each store's name, so a match shows that they belong
    /// together. The node stores the identity again after its first sync.</summary>
    private static NodeIdentity? DeriveIdentity(LoopPorts ports, NodeLoopOptions options)
    {
        using var images = ports.Disk.ReadLog();
        var stores = ports.Rows.List();
        foreach (var tag in stores.Select(static rows => (uint)(rows.Replica.Value >> 32)).Distinct().Order())
        {
            var groups = LogRecovery.Recover(options.Log with { LogId = tag }, images.All, default).Groups;
            if (groups.Any(group => stores.Contains((group.Group, group.Replica))))
            {
                return new NodeIdentity(tag, IsFormed: true);
            }
        }

        return null;
    }
}
