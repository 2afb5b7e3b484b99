using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>
/// Tracks whether a majority of each group's voters is healthy, and checks that such a group answers writes. Healthy
/// nodes are running nodes with good clocks, disks and links.
/// </summary>
public sealed class GroupHealth : IEventTarget
{
    private const long EveryUs = 500_000;

    /// <summary>If the pause between two failed writes is longer, a write in between might have succeeded.</summary>
    private const long PauseUsMax = 5_000_000;

    private static readonly Counter Judged = Counter.Judged("write-unanswered");
    private static readonly Counter UnansweredInHealth = Counter.Reach("unanswered writes to a healthy majority");
    private readonly SimRun _run;
    private readonly IReadOnlyList<SimNode> _nodes;
    private readonly HungLeaders _hungLeaders;
    private readonly DamagedLeaders _damagedLeaders;
    private readonly Dictionary<GroupId, Majority> _majorities = [];
    private readonly Dictionary<GroupId, (long SinceUs, long LastUs)> _unanswered = [];

    /// <summary>Creates the checker and schedules its first check.</summary>
    /// <param name="run">The run.</param>
    /// <param name="nodes">All nodes.</param>
    public GroupHealth(SimRun run, IReadOnlyList<SimNode> nodes)
    {
        ArgumentNullException.ThrowIfNull(run);
        (_run, _nodes, _hungLeaders) = (run, nodes, new HungLeaders(run));
        _damagedLeaders = new DamagedLeaders(run);
        run.World.Schedule(EveryUs, this, 0);
    }

    /// <inheritdoc/>
    public int Address => -11;

    /// <summary>The longest time that a group with a healthy majority may take to answer a write, in microseconds. It
    /// may need several elections, since an unhealthy node may lead.</summary>
    private long AnswerUsMax => 15_000_000 + (4_000L * _run.Swarm.ElectionMaxMs);

    /// <inheritdoc/>
    public void OnEvent(in SimEvent simEvent)
    {
        foreach (var node in _nodes)
        {
            _hungLeaders.Check(node);
            _damagedLeaders.Check(node);
        }

        Look(GroupId.System);
        for (var vnode = 0; vnode < _run.Swarm.VNodeCount; vnode++)
        {
            Look(GroupId.Of(new VNodeId(vnode)));
        }

        _run.World.Schedule(_run.World.NowUs + EveryUs, this, 0);
    }

    /// <summary>Called when a node has responded to one try of a write. If it refuses the write while an earlier try
    /// at a dead node is open, the router reports an unknown outcome although the group has answered.</summary>
    public void Responded(GroupId group, ErrorCode code)
    {
        if (code != ErrorCode.None && IsAnswer(code))
        {
            _unanswered.Remove(group);
        }
    }

    /// <summary>Called when a client's router has answered a write or given it up.</summary>
    public void Ended(GroupId group, long askedUs, ErrorCode code)
    {
        if (IsAnswer(code))
        {
            _run.World.Count(Judged);
            _unanswered.Remove(group);
            return;
        }

        var nowUs = _run.World.NowUs;
        var isInRow = _unanswered.TryGetValue(group, out var before) && askedUs - before.LastUs <= PauseUsMax;
        var sinceUs = isInRow ? before.SinceUs : askedUs;
        _unanswered[group] = (sinceUs, nowUs);
        if (_majorities.GetValueOrDefault(group) is not { } majority || !KnowsRoutes(majority))
        {
            _run.World.Count(Excuses.NoMajority);
            return;
        }

        var healthySinceUs = Math.Max(sinceUs, majority.SinceUs);
        _run.World.Count(UnansweredInHealth);
        _run.World.Count(Judged);
        if (nowUs - healthySinceUs > AnswerUsMax)
        {
            _run.World.Violate("write-unanswered", $"group {group} answered no write for "
                + $"{(nowUs - sinceUs) / 1_000} ms, the last got {code}; nodes {string.Join(' ', majority.Nodes)} are "
                + $"healthy for {(nowUs - majority.SinceUs) / 1_000} ms");
        }
    }

    private static bool IsAnswer(ErrorCode code) => code is not (ErrorCode.OutcomeUnknown or ErrorCode.Unavailable
        or ErrorCode.Overloaded or ErrorCode.NotLeader or ErrorCode.ProposalLost or ErrorCode.StorageFull);

    /// <summary>New jobs wait until the system group has confirmed the routes. So it must be healthy and within reach,
    /// too.</summary>
    private bool KnowsRoutes(Majority majority) =>
        _majorities.GetValueOrDefault(GroupId.System) is { } system
        && _run.World.NowUs - system.SinceUs > AnswerUsMax
        && majority.Nodes.All(life => system.Nodes.All(other => life.Node == other.Node
            || (_run.Network.IsSoundFor(AnswerUsMax, life.Node, other.Node)
                && _run.Network.IsSoundFor(AnswerUsMax, other.Node, life.Node))));

    private void Look(GroupId group)
    {
        // New members count as soon as a change is begun, and the change may need one that cannot be reached.
        var (newest, committed) = (default(RaftCore), default(LogIndex));
        for (var i = 0; i < _nodes.Count; i++)
        {
            if (_nodes[i].Core?.Engine.Find(group) is { } raft)
            {
                newest = newest is null || raft.ConfigurationIndex > newest.ConfigurationIndex ? raft : newest;
                committed = raft.CommitIndex > committed ? raft.CommitIndex : committed;
            }
        }

        var configuration = newest is not null && committed >= newest.ConfigurationIndex ? newest.Configuration : null;
        var isSame = configuration is not null && _majorities.TryGetValue(group, out var majority)
            && IsHealthy(majority, group, configuration);
        if (isSame)
        {
            return;
        }

        _majorities.Remove(group);
        if (configuration is not null && Find(group, configuration) is { } found)
        {
            _majorities.Add(group, found);
        }
    }

    private bool IsHealthy(Majority majority, GroupId group, Configuration configuration)
    {
        var isHealthy = majority.Nodes.Count > configuration.VoterCount / 2;
        foreach (var (node, life) in majority.Nodes)
        {
            isHealthy = isHealthy && LifeOf(node) == life && IsHealthy(node, group, configuration);
            foreach (var (other, _) in majority.Nodes)
            {
                isHealthy = isHealthy && (other <= node || IsLinked(node, other));
            }
        }

        return isHealthy && CanRestoreRows(majority, group);
    }

    /// <summary>A voter without rows can send no snapshot. So an intact voter must be able to catch up from the log
    /// of a damaged one.</summary>
    private bool CanRestoreRows(Majority majority, GroupId group)
    {
        var voters = majority.Nodes.ConvertAll(life => _nodes[life.Node - 1].Core!.Engine.Find(group)!);
        var damaged = voters.FindAll(static voter => voter.LacksRows);
        return damaged.Count == 0
            || voters.Exists(voter => !voter.LacksRows && damaged.Exists(other => Reaches(voter.Log, other.Log)));
    }

    private static bool Reaches(RaftLog log, RaftLog other) =>
        log.SnapshotIndex >= other.SnapshotIndex || log.Matches(other.SnapshotIndex, other.SnapshotTerm);

    private bool IsHealthy(int node, GroupId group, Configuration configuration) =>
        _nodes[node - 1].IsHealthy && IsLinked(node, NodeSetup.FirstClient)
        && !_nodes[node - 1].Core!.IsFirstStart
        && _nodes[node - 1].Core!.Engine.Find(group) is { } raft
        && configuration.TryGet(raft.Self, out var member) && member.Kind == MemberKind.Voter
        && !(_nodes[node - 1].WritesSnapshotSlowly && NeedsSnapshot(raft));

    /// <summary>Such a voter can acknowledge nothing until its disk has written the snapshot.</summary>
    private bool NeedsSnapshot(RaftCore voter) => _nodes.Any(node =>
        node.Core?.Engine.Find(voter.Group) is { Role: RaftRole.Leader } leader
        && voter.Log.LastIndex < leader.Log.SnapshotIndex);

    private Majority? Find(GroupId group, Configuration configuration)
    {
        var healthy = configuration.Members.ToArray()
            .Select(member => member.Node.Value)
            .Where(node => IsHealthy(node, group, configuration)).ToList();
        foreach (var first in healthy)
        {
            List<int> linked = [first];
            linked.AddRange(healthy.Where(node => node != first && linked.TrueForAll(other => IsLinked(node, other))));
            var majority = new Majority(linked.ConvertAll(node => (node, LifeOf(node))), _run.World.NowUs);
            if (linked.Count > configuration.VoterCount / 2 && CanRestoreRows(majority, group))
            {
                return majority;
            }
        }

        return null;
    }

    private int LifeOf(int node) => _nodes[node - 1].Host.Life;

    private bool IsLinked(int left, int right) => left == right
        || (_run.Network.IsSound(left, right) && _run.Network.IsSound(right, left));

    private sealed record Majority(List<(int Node, int Life)> Nodes, long SinceUs);
}
