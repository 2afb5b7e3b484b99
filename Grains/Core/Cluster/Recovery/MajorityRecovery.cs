using System.Globalization;
using System.IO.Hashing;
using System.Linq;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Cluster;

/// <summary>Decides which groups have lost their majority, and from which replica each of them restarts.</summary>
/// <remarks>The caller carries it out in this order: it stores the generations in the plan, passes them to every
/// running node, and sends the orders. After a failure at any point, it decides again. See
/// docs/adr/0038-recovery-begins-a-generation.md.</remarks>
public sealed class MajorityRecovery
{
    /// <summary>How many log indexes a restart skips. No version is used twice unless more entries were lost.</summary>
    public const long NumbersApart = 1L << 30;

    /// <summary>Allows for the difference between the clocks of the leaders and of the operator, in ms.</summary>
    public const int ClockMarginMs = 1_000;

    /// <summary>Lower serials are reserved for the replicas that form the cluster.</summary>
    private const uint FirstSerial = 1u << 20;

    private readonly ShardMap _target;
    private readonly List<NodeSurvivors> _nodes;
    private readonly long _numbered;

    /// <summary>Makes the decision.</summary>
    /// <param name="target">The planned placement of the vnodes.</param>
    /// <param name="generations">The plan's generation of each group; a missing one is 0.</param>
    /// <param name="nodes">Every node that runs, and at least one. All others count as lost.</param>
    public MajorityRecovery(ShardMap target, IReadOnlyList<int> generations, IEnumerable<NodeSurvivors> nodes)
    {
        _target = target;
        _nodes = [.. nodes.OrderBy(static node => node.Node)];
        _numbered = _nodes.Max(static node => node.Numbered.Value);
        var byGroup = _nodes.SelectMany(static node => node.Replicas.Select(replica => new Found(node.Node, replica)))
            .ToLookup(static found => found.Replica.Group);
        Restarts =
        [
            .. Enumerable.Range(0, target.VNodeCount + 1).Select(static number => new GroupId(number))
                .Select(group => Decide(group, generations.ElementAtOrDefault(group.Value), [.. byGroup[group]]))
                .OfType<GroupRestart>(),
        ];
    }

    /// <summary>An order for each group that has lost its majority, ordered by group.</summary>
    public IReadOnlyList<GroupRestart> Restarts { get; }

    /// <summary>Whether versions would exceed their range, after about 127 recoveries. Nothing may be restarted then.
    /// </summary>
    public bool IsOutOfNumbers => Restarts.Any(static order => order.NumbersFrom.Value > CommandNumber.IndexMax);

    /// <summary>A hash of the decision, by which an operator confirms it. It changes with the groups, their chosen
    /// replicas and logs, and the running nodes, and after each attempt.</summary>
    public string Confirmation
    {
        get
        {
            var writer = new ByteWriter();
            ReportLists.Write(writer, _nodes, node => writer.U32(node.Tag));
            ReportLists.Write(writer, Restarts, order => order.WriteChoice(writer));
            return XxHash64.HashToUInt64(writer.Written).ToString("x16", NumberFormatInfo.InvariantInfo);
        }
    }

    private GroupRestart? Decide(GroupId group, int planned, List<Found> all)
    {
        var newest = all.Select(static found => found.Replica.NewestGeneration).Append(planned).Max();
        var current = all.Select(static found => found.Replica).Where(one => one.Term.Generation == newest).ToList();
        if (current.Exists(candidate => candidate.IsLeader || CanWin(candidate, current)))
        {
            return null;
        }

        // If no survivor shows the numbers of the earlier generations, they are still skipped.
        var from = new LogIndex(Math.Max(_numbered, newest * NumbersApart) + NumbersApart);
        var order = new GroupRestart { Group = group, Generation = newest + 1, NumbersFrom = from };
        return all.MaxBy(static found => found.Replica.LogEnd) is { } best ? From(best, order) : Empty(order);
    }

    /// <summary>Returns whether a majority of the candidate's voters is present and would vote for it.</summary>
    private static bool CanWin(Survivor candidate, List<Survivor> present) =>
        candidate.Voters.Contains(candidate.Replica)
        && present.Count(voter => candidate.Voters.Contains(voter.Replica)
            && voter.LogEnd.CompareTo(candidate.LogEnd) <= 0) > candidate.Voters.Count / 2;

    private static GroupRestart From(Found best, GroupRestart order) => order with
    {
        Node = best.Node,
        Replica = best.Replica.Replica,
        HasSurvivor = true,
        LastTerm = best.Replica.LastTerm,
        LastIndex = best.Replica.LastIndex,
        KeptUntil = new UnixMs(Math.Max(0, best.Replica.AppliedAt.Value - ClockMarginMs)),
        ItemCount = best.Replica.ItemCount,
        UnappliedCount = best.Replica.UnappliedCount,
    };

    /// <summary>The id must be the same each time that this is decided, because the operator confirms it.</summary>
    private GroupRestart Empty(GroupRestart order)
    {
        var planned = order.Group.IsSystem ? [] : _target.ReplicasOf(order.Group.VNode).ToArray();
        var home = _nodes.Find(node => planned.Contains(node.Node)) ?? _nodes[0];
        var serials = new SplitMix64(((ulong)order.Generation << 32) | (uint)order.Group.Value);
        var serial = (uint)serials.Between(FirstSerial, uint.MaxValue);
        return order with { Node = home.Node, Replica = new ReplicaId(((ulong)home.Tag << 32) | serial) };
    }

    private sealed record Found(NodeId Node, Survivor Replica);
}
