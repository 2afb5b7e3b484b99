using System.Text;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Primitives;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;
using ErrorCode = TimeMachine.Core.Primitives.ErrorCode;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>Nodes with one vnode, which run in the caller's thread and in virtual time.</summary>
internal sealed class DiskCluster : IDisposable
{
    public const int ErasureDays = 1;
    public static readonly GroupId VNode = GroupId.Of(new VNodeId(0));
    private const int TicksMax = 10_000;
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(5);
    private readonly List<DiskNode> _nodes = [];
    private ulong _lastToken;

    public DiskCluster(int nodeCount, ulong seed)
    {
        for (var number = 1; number <= nodeCount; number++)
        {
            _nodes.Add(new DiskNode(this, number, (seed * 10) + (ulong)number));
        }

        _nodes.ForEach(Admit);
        foreach (var node in _nodes.Skip(1))
        {
            AddVoter(node, GroupId.System);
            AddVoter(node, VNode);
        }

        RunUntil(() => _nodes.TrueForAll(node => node.Core.Engine.Level == FeatureLevel.Newest));
    }

    public VirtualTime Time { get; } = new();

    public IReadOnlyList<DiskNode> Nodes => _nodes;

    public Dictionary<ulong, JobAnswer> Answers { get; } = [];

    public DiskNode this[NodeId id] => _nodes[id.Value - 1];

    /// <summary>The recipient refuses a job whose meta says so, and quotes that meta in each response.</summary>
    public static AttemptResult ResultOf(SendRequest request)
    {
        var meta = Encoding.UTF8.GetString(request.Content.Meta.Span);
        return meta.Contains("refuse", StringComparison.Ordinal)
            ? new AttemptResult(AttemptVerdict.Never, AttemptError.Status, 1) { HttpStatus = 410, Message = meta }
            : new AttemptResult(AttemptVerdict.Done, AttemptError.None, 1) { HttpStatus = 200, Message = meta };
    }

    public DiskNode LeaderOf(GroupId group)
    {
        RunUntil(() => FindLeader(group) is not null);
        return FindLeader(group)!;
    }

    public JobAnswer Call(GroupId group, GroupCall call) =>
        Call(group, (node, token) => node.Loop.Call(token, group, call));

    /// <summary>Calls the leader, and repeats the call as a router does.</summary>
    public JobAnswer Call(GroupId group, Action<DiskNode, ulong> call)
    {
        for (var tries = 0; tries < TicksMax; tries++)
        {
            var token = ++_lastToken;
            call(LeaderOf(group), token);
            RunUntil(() => Answers.ContainsKey(token));
            if (Answers[token].Code is not (ErrorCode.NotLeader or ErrorCode.Overloaded or ErrorCode.ProposalLost
                or ErrorCode.Unavailable))
            {
                return Answers[token];
            }

            Run(Tick);
        }

        throw new InvalidOperationException("The call is always refused.");
    }

    /// <summary>Makes the next node the leader of the vnode.</summary>
    public void ChangeLeader()
    {
        var old = LeaderOf(VNode);
        var next = _nodes[(_nodes.IndexOf(old) + 1) % _nodes.Count];
        if (next != old)
        {
            old.Core.BeginHandover(VNode, ReplicaOf(next, VNode), old.Loop.Now);
            RunUntil(() => FindLeader(VNode) == next);
        }
    }

    public void Run(TimeSpan time)
    {
        var end = Time.GetUtcNow() + time;
        RunUntil(() => Time.GetUtcNow() >= end);
    }

    /// <summary>Lets time pass in steps that are too short to look like a wrong clock.</summary>
    public void Pass(TimeSpan time, Action? afterStep = null)
    {
        var end = Time.GetUtcNow() + time;
        while (end - Time.GetUtcNow() is { Ticks: > 0 } left)
        {
            Skip(left < Step ? left : Step);
            afterStep?.Invoke();
        }
    }

    /// <summary>Pauses all nodes for a time, and then runs them until they could send jobs again.</summary>
    public void Skip(TimeSpan time)
    {
        Time.Advance(time);
        RunUntil(() => FindLeader(VNode) is { } leader && leader.Core.Gate.IsConfirmed(leader.Loop.Now)
            && leader.Core.TryDueNow(VNode, leader.Loop.Now, out _));
        Run(5 * Tick);
        _nodes.ForEach(static node => node.KeepHistory());
    }

    public void Dispose() => _nodes.ForEach(static node => node.Dispose());

    private static ReplicaId ReplicaOf(DiskNode node, GroupId group) =>
        node.Loop.Identity.Replica((uint)group.Value + 1);

    private DiskNode? FindLeader(GroupId group) => _nodes.Find(node =>
        node.Core.Engine.Find(group) is { HasCommittedInTerm: true } raft && raft.IsLeaderConfirmed(node.Loop.Now));

    private void RunUntil(Func<bool> isReached)
    {
        Settle();
        for (var ticks = 0; !isReached(); ticks++)
        {
            Assert.True(ticks < TicksMax, "The cluster makes no progress.");
            Time.Advance(Tick);
            Settle();
        }
    }

    private void Settle()
    {
        do
        {
            _nodes.ForEach(static node => node.Turn());
        }
        while (_nodes.Exists(static node => node.HasWork));
    }

    private void Admit(DiskNode node)
    {
        var admit = new AdmitNode
        {
            Name = $"node{node.Core.Self.Value}",
            Node = node.Core.Self,
            Incarnation = node.Loop.Identity.Tag,
            LevelMax = FeatureLevel.Newest,
        };
        Assert.True(Call(GroupId.System, new SystemCall(admit)).IsOk);
    }

    private void AddVoter(DiskNode node, GroupId group)
    {
        var replica = ReplicaOf(node, group);
        foreach (var kind in new[] { ConfigurationChangeKind.AddLearner, ConfigurationChangeKind.Promote })
        {
            var change = new ConfigurationChange(kind, replica, node.Core.Self);
            LeaderOf(group).Core.Engine.ProposeConfiguration(group, change, out _);
            Run(TimeSpan.FromSeconds(2));
        }

        Assert.True(LeaderOf(group).Core.Engine.Find(group)!.Configuration.TryGet(replica, out var member));
        Assert.Equal(MemberKind.Voter, member.Kind);
    }
}
