using TimeMachine.Core.Catalog;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Permits;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>The parts of a node that its duties and the serving of calls share. None of them knows a particular duty or
/// kind of call.</summary>
internal sealed class NodeContext
{
    private SplitMix64 _salts;

    public NodeContext(NodeOptions options, MultiRaft engine, ulong incarnation, ulong seed, DutyList duties)
    {
        var draws = new SplitMix64(seed);
        Options = options;
        Engine = engine;
        Clock = new GroupClock(engine, new DueClock(engine.Self, options.Clock));
        Routes = new RouteTable
        {
            Databases = new DatabaseTable { Defaults = options.Databases },
            Zones = options.TimeZones,
        };
        Gate = new RouteGate(options.Gate, engine.Self, incarnation, draws.Next(), Routes)
        {
            IsAlone = options.System.IsAlone,
        };
        var trigger = options.Trigger with
        {
            VNodeCount = options.VNodeCount,
            EntryBytesMax = options.Engine.PayloadBytesMax,
        };
        Trigger = new TriggerEngine(trigger, draws.Next(), Routes, Gate, Clock.Due, Peers);
        _salts = new SplitMix64(draws.Next());
        Replicas = new ReplicaSet(engine, new CheckpointPolicy(options.Checkpoints), duties);
        Usage = new DatabaseUsage(Routes, options.Databases, Replicas.UseOf, new UsageRounds(draws.Next()));
        KnownRoutes = new KnownRoutes(Routes, Gate, Trigger, Replicas);
        Calls = new OpenCalls(engine, Replicas, options.CallsMax);
        Proposer = new Proposer(engine, Replicas, Trigger, Usage);
        Reader = new Reader(engine, Replicas);
        Messenger = new Messenger(engine, Replicas);
        Room = new GroupRoom(engine, Clock, options.Engine.Raft.ElectionMaxMs);
    }

    public NodeOptions Options { get; }

    public MultiRaft Engine { get; }

    public NodeId Self => Engine.Self;

    /// <summary>Whether this node's replica of the system group has had a feature level.</summary>
    public bool HasAgreedLevel { get; set; }

    /// <summary>Whether the cluster is in its <see cref="Cluster.FirstStart"/>. Only an agreed level exceeds the floor,
    /// and the log and the peers show such a level sooner than the replica.</summary>
    public bool IsFirstStart =>
        Options.System.ExpectedNodes > 1 && !HasAgreedLevel && Engine.Level == FeatureLevel.Floor;

    public PeerView Peers => Engine.Peers;

    public GroupClock Clock { get; }

    public RouteTable Routes { get; }

    /// <summary>Decides which routes this node may send by at the moment.</summary>
    public RouteGate Gate { get; }

    /// <summary>Claims and sends the due jobs of the vnodes that this node leads.</summary>
    public TriggerEngine Trigger { get; }

    public ReplicaSet Replicas { get; }

    public DatabaseUsage Usage { get; }

    public KnownRoutes KnownRoutes { get; }

    public OpenCalls Calls { get; }

    public Proposer Proposer { get; }

    public Reader Reader { get; }

    public Messenger Messenger { get; }

    public GroupRoom Room { get; }

    /// <summary>Whether the node is drained or about to stop. It then refuses pulls, and takes no leaders.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>Draws the random number that a command carries.</summary>
    public ulong NextSalt() => _salts.Next();

    /// <summary>Returns the deadline of a regular check that no job waits for. A node without peers does not wake for
    /// it: the check runs in the next turn, which is at most a second later unless the node rests.</summary>
    public MonoMs CheckDeadline(MonoMs dueAt) => Engine.HasPeers ? dueAt : MonoMs.Never;
}
