using System.Diagnostics;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Routing;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Hosting;
using TimeMachine.Storage.Files;

namespace TimeMachine.Benchmarks;

/// <summary>
/// Three nodes in this process, as the product runs them: each has its own threads, log and job stores. Their messages
/// pass through memory, and every recipient accepts every job at once.
/// </summary>
internal sealed class NodeCluster : IAttemptSender, IDisposable
{
    /// <summary>How many nodes there are.</summary>
    public const int Size = 3;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(3);
    private readonly NodeHost[] _nodes = new NodeHost[Size];
    private uint _serial = 1_000;

    private NodeCluster(string path, int vnodeCount, LogOptions log)
    {
        for (var node = 0; node < Size; node++)
        {
            var options = new NodeMachineOptions
            {
                Self = new NodeId(node + 1),
                DataDirectory = Path.Combine(path, $"node{node + 1}", "data"),
                LogDirectory = Path.Combine(path, $"node{node + 1}", "raft"),
                Log = log,
                Node = new NodeOptions
                {
                    VNodeCount = vnodeCount,
                    Engine = new EngineOptions { PayloadBytesMax = log.PayloadBytesMax },
                },
                Forms = node == 0,
                Seed = (ulong)node + 1,
            };
            _nodes[node] = new NodeHost(
                options, RealFileSystem.EndingTheProcess(), new Links(_nodes), _ => this, TimeProvider.System, Fail);
        }
    }

    /// <summary>The nodes.</summary>
    public IReadOnlyList<NodeHost> Nodes => _nodes;

    /// <summary>Starts the nodes, and gives each a replica of every group.</summary>
    /// <param name="path">An empty directory for all files.</param>
    /// <param name="vnodeCount">The number of vnodes; the nodes lead as many each.</param>
    /// <param name="log">The sizes of each log.</param>
    public static async Task<NodeCluster> StartAsync(string path, int vnodeCount, LogOptions log)
    {
        var cluster = new NodeCluster(path, vnodeCount, log);
        await Task.WhenAll(Enumerable.Range(0, vnodeCount + 1).Select(group => cluster.GrowAsync(new GroupId(group))));
        for (var node = 1; node <= Size; node++)
        {
            await cluster.CallSystemAsync(new AdmitNode
            {
                Name = $"node{node}",
                Node = new NodeId(node),
                Incarnation = cluster._nodes[node - 1].Identity.Tag,
                LevelMax = FeatureLevel.Newest,
            });
        }

        return cluster;
    }

    /// <summary>Asks the leader of a group until one answers.</summary>
    public async Task CallAsync(GroupId group, Func<NodeHost, Task<CallAnswer>> ask)
    {
        var begun = Stopwatch.GetTimestamp();
        for (var at = group.Value % Size; ; at = (at + 1) % Size)
        {
            var code = (await ask(_nodes[at])).Answer.Code;
            if (code == ErrorCode.None)
            {
                return;
            }

            if (code is not (ErrorCode.NotLeader or ErrorCode.Overloaded or ErrorCode.ProposalLost
                or ErrorCode.OutcomeUnknown or ErrorCode.Unavailable))
            {
                throw new InvalidOperationException($"group {group} refuses: {code}");
            }

            await PauseAsync(group, begun);
        }
    }

    /// <summary>Asks the leader of the system group until one answers.</summary>
    public Task CallSystemAsync(SystemCommand command) =>
        CallAsync(GroupId.System, node => node.CallAsync(GroupId.System, new SystemCall(command)));

    /// <summary>The syncs of all logs since their start.</summary>
    public async Task<long> SyncsAsync() =>
        (await AskAllAsync(static loop => loop.Core.Engine.Log.SyncedBatch)).Sum();

    /// <summary>Asks every node on its own thread.</summary>
    public Task<T[]> AskAllAsync<T>(Func<NodeLoop, T> question) =>
        Task.WhenAll(_nodes.Select(node => node.AskLoopAsync(question)));

    /// <inheritdoc/>
    public void Send(in SendRequest attempt, IAttemptLink link) => _ = AcceptAsync(link);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var node in _nodes)
        {
            node.Dispose();
        }
    }

    private static async Task AcceptAsync(IAttemptLink link)
    {
        if (await link.MayWriteAsync())
        {
            link.OnEnded(AttemptResult.Done(status: 200, durationMs: 0));
        }
    }

    private static void Fail(Exception error) => Environment.FailFast("A node failed.", error);

    /// <summary>Gives the second and third node a replica, and the leadership to the one whose turn it is.</summary>
    /// <remarks>On a busy machine any voter may win an election meanwhile, so each step is offered to all nodes.
    /// </remarks>
    private async Task GrowAsync(GroupId group)
    {
        var replicas = new ReplicaId[Size];
        for (var node = 1; node < Size; node++)
        {
            var home = new NodeId(node + 1);
            replicas[node] = _nodes[node].Identity.Replica(Interlocked.Increment(ref _serial));
            foreach (var kind in (ConfigurationChangeKind[])
                [ConfigurationChangeKind.AddLearner, ConfigurationChangeKind.Promote])
            {
                var change = new ConfigurationChange(kind, replicas[node], home);
                await UntilAnyAsync(group, (loop, raft) => IsChanged(loop.Core.Engine, raft, change));
                await UntilAnyAsync(group, (loop, _) => loop.Core.Self == home);
            }
        }

        if (group.Value % Size is > 0 and var leader)
        {
            await UntilAnyAsync(group, (loop, raft) => IsLedBy(loop, raft, replicas[leader]));
        }
    }

    private static bool IsChanged(MultiRaft engine, RaftCore raft, in ConfigurationChange change)
    {
        if (raft.ConfigurationIndex <= raft.CommitIndex && raft.Configuration.TryGet(change.Replica, out var member)
            && (change.Kind == ConfigurationChangeKind.AddLearner || member.Kind == MemberKind.Voter))
        {
            return true;
        }

        engine.ProposeConfiguration(raft.Group, change, out _);
        return false;
    }

    private static bool IsLedBy(NodeLoop loop, RaftCore raft, ReplicaId leader)
    {
        if (raft.Self == leader)
        {
            return raft.Role == RaftRole.Leader;
        }

        loop.Core.Engine.TransferLeadership(raft.Group, leader, loop.Now);
        return false;
    }

    /// <summary>Waits until a condition holds for any replica of a group.</summary>
    private async Task UntilAnyAsync(GroupId group, Func<NodeLoop, RaftCore, bool> holds)
    {
        var begun = Stopwatch.GetTimestamp();
        while (!(await AskAllAsync(loop => loop.Core.Engine.Find(group) is { } raft && holds(loop, raft)))
            .Contains(true))
        {
            await PauseAsync(group, begun);
        }
    }

    private static Task PauseAsync(GroupId group, long begun) => Stopwatch.GetElapsedTime(begun) < WaitMax
        ? Task.Delay(PollPause)
        : throw new TimeoutException($"Group {group} made no progress in {WaitMax}.");

    /// <summary>The way from a node to the others.</summary>
    private sealed class Links(NodeHost?[] nodes) : IPeerLinks
    {
        public void Flush()
        {
        }

        public void SendBatch(NodeId peer, PeerChannel channel, ReadOnlySpan<byte> bytes) =>
            nodes[peer.Value - 1]?.TakeBatch(bytes.ToArray());

        public void SendMessage(NodeId node, byte[] bytes) => nodes[node.Value - 1]?.TakeMessage(bytes);

        public bool TryForward(in RouterSend send) => false;

        public void SendReply(NodeId node, ReadOnlySpan<byte> reply) => throw new NotSupportedException();
    }
}
