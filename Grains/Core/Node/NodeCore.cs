using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Permits;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>All decision logic of one node, without I/O. It connects the engine, the replicas, the serving of calls and
/// the duties. The host only moves bytes to disks and peers and reports the results.</summary>
public sealed partial class NodeCore
{
    private readonly DutyList _duties = new();
    private readonly NodeContext _node;
    private readonly Applier _applier;
    private readonly NodeRest _rest;
    private readonly Triggers _triggers;
    private readonly SystemLeader _systemLeader;
    private readonly Quotas _quotas;
    private readonly TenantMemory _tenants;
    private readonly Handovers _handovers;
    private readonly Polls _polls;
    private readonly Leases _leases;
    private readonly Releases _releases;
    private readonly MemoryWaits _memoryWaits;
    private readonly BlockedLanes _blockedLanes;
    private readonly Comparisons _comparisons;
    private readonly Schedules _schedules;
    private readonly VNodeCalls _vnodeCalls;
    private readonly SystemCalls _systemCalls;

    /// <summary>Creates a node without replicas on a fresh engine. <paramref name="incarnation"/> is the random tag of
    /// its disk. <paramref name="seed"/> must differ at each start of the process.</summary>
    public NodeCore(NodeOptions options, MultiRaft engine, ulong incarnation, ulong seed)
    {
        Engine = engine;
        _node = new NodeContext(options, engine, incarnation, seed, _duties);
        _rest = new NodeRest(_node, _duties);
        var followerFetches = new FollowerFetches(engine);
        _applier = new Applier(_node, _duties, followerFetches);
        _changeMemory = new ChangeMemory(options.ChangeBytesMax);
        _triggers = new Triggers(_node);
        _systemLeader = new SystemLeader(_node);
        Fitness = new Fitness(_node);
        _handovers = new Handovers(_node, Fitness);
        var deletions = new RouteDeletions(_node, _systemLeader);
        var routeWaits = new RouteWaits(_node);
        var limitedWrites = new LimitedWrites(_node);
        _leases = new Leases(_node);
        var post = new PullPost(_node);
        _releases = new Releases(_node);
        _polls = new Polls(_node, post, _releases);
        _quotas = new Quotas(_node, limitedWrites);
        _memoryWaits = new MemoryWaits(_node);
        _blockedLanes = new BlockedLanes(_node);
        _comparisons = new Comparisons(_node);
        _schedules = new Schedules(_node);
        var waitRewinds = new WaitRewinds(_node);
        _vnodeCalls = new VNodeCalls(_node, routeWaits, limitedWrites, _leases, _memoryWaits, waitRewinds);
        _tenants = new TenantMemory(_node);
        var longOperations = new LongOperations(_node);
        _systemCalls = new SystemCalls(_node, _systemLeader, deletions, _tenants);

        // The duties get each event in this order.
        _duties.Start(
            _schedules,
            new LaneRounds(_node),
            waitRewinds,
            _blockedLanes,
            new StuckLanes(_node),
            _triggers,
            new LeasePauses(_node, _leases),
            _leases,
            new JobOffers(_node, _triggers, _leases, post),
            _polls,
            _releases,
            new SystemFollower(_node, _systemLeader),
            _systemLeader,
            deletions,
            routeWaits,
            _memoryWaits,
            new BulkOperations(_node),
            longOperations,
            new Leftovers(_node, longOperations),
            new MarkRenewals(_node),
            _quotas,
            _tenants,
            _comparisons,
            followerFetches,
            Fitness,
            _handovers);
    }

    public MultiRaft Engine { get; }

    /// <inheritdoc cref="NodeContext.IsFirstStart"/>
    public bool IsFirstStart => _node.IsFirstStart;

    public NodeId Self => Engine.Self;

    /// <summary>The clock that decides when jobs are due.</summary>
    public DueClock Clock => _node.Clock.Due;

    public RouteTable Routes => _node.Routes;

    /// <inheritdoc cref="NodeContext.Gate"/>
    public RouteGate Gate => _node.Gate;

    /// <inheritdoc cref="LeaseSlots.Count"/>
    public int LeaseSlotCount => _leases.Slots.Count;

    /// <inheritdoc cref="BlockedLanes.LongestWaitMs"/>
    public long LaneWaitMs => _blockedLanes.LongestWaitMs;

    /// <inheritdoc cref="NodeContext.Trigger"/>
    public TriggerEngine Trigger => _node.Trigger;

    /// <inheritdoc cref="Triggers.Tally"/>
    public JobTally Tally => _triggers.Tally;

    /// <inheritdoc cref="ReplicaSet.SystemMachine"/>
    public SystemStateMachine? SystemMachine => _node.Replicas.SystemMachine;

    /// <inheritdoc cref="OpenCalls.Count"/>
    public int CallCount => _node.Calls.Count;

    /// <inheritdoc cref="MemoryWaits.WaitCount"/>
    public long MemoryWaitCount => _memoryWaits.WaitCount;

    /// <summary>The memory of the parts that grow.</summary>
    public NodeMemory Memory => new()
    {
        MemtableBytes = Checkpoints.Bytes,
        EntryBytes = Engine.Entries.Bytes,
        EventBytes = _changeMemory.UsedBytes,
        TimerBytes = (long)Trigger.PendingCount * NodeMemory.BytesPerTimer,
        ClaimBytes = Trigger.ClaimBytes,
        PullBytes = _polls.HeldBytes,
        TenantBytes = _tenants.Bytes,
        TenantBytesMax = _tenants.BytesMax,
        SpareBytes = _tenants.SpareBytes,
    };

    /// <summary>Whether databases, routes, keys and lanes fill their memory. The node then refuses new jobs.</summary>
    public bool IsTenantMemoryFull => _tenants.IsFull;

    /// <inheritdoc cref="TenantMemory.IndexBytes"/>
    public long IndexBytes
    {
        get => _tenants.IndexBytes;
        set => _tenants.IndexBytes = value;
    }

    /// <inheritdoc cref="Quotas.UnfinishedCount"/>
    public long UnfinishedCount => _quotas.UnfinishedCount;

    /// <inheritdoc cref="Handovers.Observer"/>
    public Action<GroupId, Term>? HandoverObserver
    {
        get => _handovers.Observer;
        set => _handovers.Observer = value;
    }

    /// <inheritdoc cref="NodeContext.IsLeaving"/>
    public bool IsLeaving
    {
        get => _node.IsLeaving;
        set => _node.IsLeaving = value;
    }

    /// <summary>Whether jobs are on their way to this node's polls, or back. Ending the process would lose them.
    /// </summary>
    public bool HasJobsInTransit => _polls.HasJobsInTransit || _releases.Count > 0;

    internal Fitness Fitness { get; }

    /// <summary>Serves a call. The response carries <paramref name="token"/>. If it needs no log entry, it is added to
    /// <paramref name="output"/> at once.</summary>
    public void Call(ulong token, GroupId group, GroupCall call, MonoMs now, NodeOutput output)
    {
        if (group.IsSystem != call is SystemCall)
        {
            OpenCalls.Refuse(token, ErrorCode.MalformedFormat, output);
        }
        else if (call is SystemCall system)
        {
            _systemCalls.Serve(token, system.Command, now, output);
        }
        else
        {
            _vnodeCalls.Serve(token, group, call, now, output);
        }
    }

    /// <inheritdoc cref="Polls.Open(ulong, PollRequest, MonoMs, NodeOutput)"/>
    public void Pull(ulong token, PollRequest poll, MonoMs now, NodeOutput output) =>
        _polls.Open(token, poll, now, output);

    /// <inheritdoc cref="Polls.Open(ulong, WatchRequest, MonoMs, NodeOutput)"/>
    public void Watch(ulong token, WatchRequest watch, MonoMs now, NodeOutput output) =>
        _polls.Open(token, watch, now, output);

    /// <inheritdoc cref="Polls.End"/>
    public void EndPoll(ulong token, NodeOutput output) => _polls.End(token, output);

    /// <inheritdoc cref="TriggerEngine.BeginSend"/>
    public SendAnswer BeginSend(GroupId group, CommandNumber claim, MonoMs now) =>
        _triggers.BeginSend(group, claim, now);

    /// <inheritdoc cref="GroupClock.TryNow"/>
    public bool TryDueNow(GroupId group, MonoMs now, out UnixMs time) => _node.Clock.TryNow(group, now, out time);

    /// <inheritdoc cref="Fitness.MayLead"/>
    public bool MayLead(MonoMs now) => Fitness.MayLead(now);

    /// <inheritdoc cref="Handovers.IsHandingOver"/>
    public bool IsHandingOver(GroupId group) => _handovers.IsHandingOver(group);

    /// <inheritdoc cref="Handovers.Begin"/>
    public bool BeginHandover(GroupId group, ReplicaId target, MonoMs now) => _handovers.Begin(group, target, now);

    /// <summary>Ends the node's polls, and begins a handover for each group that any other node is able to lead.
    /// </summary>
    public void Leave(MonoMs now)
    {
        IsLeaving = true;
        _handovers.BeginAll(required: Standing.Full, now);
    }

    /// <inheritdoc cref="SystemLeader.SilentMs"/>
    public long SilentMs(NodeId node, MonoMs now) => _systemLeader.SilentMs(node, now);

    /// <inheritdoc cref="Schedules.CutOffCount"/>
    public long CountCutOffSchedules() => _schedules.CutOffCount;

    /// <inheritdoc cref="Comparisons.ListDisputed"/>
    public List<GroupId> ListDisputed() => _comparisons.ListDisputed();

    /// <inheritdoc cref="Quotas.UnfinishedOf"/>
    public long UnfinishedOf(byte[] name) => _quotas.UnfinishedOf(name);

    /// <inheritdoc cref="ReplicaSet.UseOf"/>
    public DatabaseUse UseOf(byte[] name) => _node.Replicas.UseOf(name);

    /// <inheritdoc cref="ReplicaSet.UnfinishedLed"/>
    public long UnfinishedLed(RouteKey route) => _node.Replicas.UnfinishedLed(route);

    /// <inheritdoc cref="RunningJobs.Count"/>
    public RunningJobs CountRunning() => RunningJobs.Count(_node.Replicas, _leases);
}
