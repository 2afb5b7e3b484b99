using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Recipients;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Nodes;

/// <content>Checks that need a node's internal state: its answers, its shares of limits, and its requests.</content>
public sealed partial class SimNode
{
    /// <summary>A request may be this early: by one step of the pacer, and since clocks count in whole ms.</summary>
    private const int PaceToleranceMs = 12;

    private readonly Dictionary<ulong, LogIndex> _committedAtRead = [];
    private readonly Dictionary<NodeId, MonoMs> _clockHeardAt = [];
    private readonly Dictionary<RouteKey, MonoMs> _paced = [];
    private readonly HashSet<SendRecord> _openSends = [];
    private readonly HashSet<(GroupId Group, ReplicaId Replica)> _ended = [];
    private readonly List<(GroupId Group, UnixMs Due)> _armed = [];
    private (CommandNumber Revision, Route[] Routes) _limited = (CommandNumber.None, []);

    /// <summary>Checks that a leader's due time is based on fresh clocks of a majority of the voters.</summary>
    public void CheckClocks()
    {
        if (Core is not { } core)
        {
            return;
        }

        var oldest = Now - ReadingAgeMs;
        foreach (var raft in core.Engine.Groups)
        {
            if (raft.Role != RaftRole.Leader || !core.TryDueNow(raft.Group, Now, out var due))
            {
                _apartSince.Remove(raft.Group);
                continue;
            }

            CheckFollowing(raft, due);

            var fresh = 0;
            foreach (var member in raft.Configuration.Members)
            {
                var isFresh = member.Node == Id
                    || (_clockHeardAt.TryGetValue(member.Node, out var heardAt) && heardAt >= oldest);
                fresh += member.Kind == MemberKind.Voter && isFresh ? 1 : 0;
            }

            if (fresh * 2 <= raft.Configuration.VoterCount)
            {
                _run.World.Violate("clock-majority", $"node {Id} leads group {raft.Group} by {fresh} fresh clocks "
                    + $"of {raft.Configuration.VoterCount}");
            }
        }
    }

    /// <summary>Checks, after a turn, that the election timer of a follower runs if its leader's node is silent.
    /// </summary>
    private void CheckElectionTimers(NodeCore core)
    {
        var before = Now - _run.Swarm.ElectionMinMs - _run.Swarm.HeartbeatMs;
        var isAnySilent = false;
        foreach (var lastAt in _clockHeardAt.Values)
        {
            isAnySilent |= lastAt < before;
        }

        for (var i = 0; isAnySilent && i < core.Engine.Groups.Count; i++)
        {
            var raft = core.Engine.Groups[i];
            if (raft.Role == RaftRole.Follower && raft.NextDeadline < Now - _run.Swarm.HeartbeatMs
                && raft.Configuration.TryGet(raft.Leader, out var leader)
                && _clockHeardAt.TryGetValue(leader.Node, out var heardAt) && heardAt < before)
            {
                _run.World.Violate("election-timer", $"node {Id} waits for node {leader.Node} in group {raft.Group}");
            }
        }
    }

    /// <summary>Checks that the rows of an opened store match the state machine's content hash.</summary>
    private void CheckStore(NodeCore core, GroupId group)
    {
        if (_rows!.IsCheckedWhenOpened && core.Find(group)?.Machine is JobStateMachine machine
            && machine.ContentHash != machine.RecomputeContentHash())
        {
            _run.World.Violate("store-hash", $"node {Id} opens other rows of group {group} than it had at "
                + $"{machine.Applied}");
        }
    }

    private void NoteClocks(NodeOutput output)
    {
        foreach (var reading in output.Engine.ClockReadings)
        {
            _hasHeardClocks = true;
            _clockHeardAt[reading.Node] = _anyClockHeardAt = Now;
        }
    }

    private void NoteRead(ulong token, ClientCall call)
    {
        if (call.Request is GetJob && _observer.Raft.TryGetGroup(call.Group, out var shadow))
        {
            _committedAtRead[token] = shadow.Committed;
        }
        else if (call.Request is SearchVNode && !_run.Swarm.UsesFront)
        {
            NoteSearch(token, call.Group);
        }

        if (call.Request is GetJob or LongRead or ChangeOperation or ExtendLease)
        {
            _observer.Floods.Read(call.Group);
        }
    }

    /// <summary>Checks that a read sees everything committed before it, and that each acknowledged change was applied.
    /// </summary>
    private void CheckAnswer(ulong token, ClientCall call, in JobAnswer answer)
    {
        if (_committedAtRead.Remove(token, out var committed))
        {
            var isAnswered = answer.IsOk || answer.Code == ErrorCode.JobNotFound;

            // The replica may have ended in the turn that answered.
            var watch = _watches.GetValueOrDefault(call.Group)
                ?? _endedWatches.Values.LastOrDefault(ended => ended.Group == call.Group);
            if (isAnswered && (watch is null || watch.Applied < committed))
            {
                _run.World.Violate("stale-read", $"node {Id} reads group {call.Group} as of {watch?.Applied}, "
                    + $"{committed} was committed before");
            }
        }
        else if (call.Request is SearchVNode search)
        {
            CheckSearch(token, call.Group, search.Query, answer);
        }
        else if (call.Request is SystemCall system)
        {
            CheckInForce(system.Command.Kind, answer);
        }
        else if (answer.IsOk && call.Request is KeyedCall write && !_observer.Jobs.TryGetRequest(write.RequestId, out _)
            && !_observer.Jobs.Schedules.WasApplied(write.RequestId) && !WorkPlan.Has(write.Key)
            && !Flow.FlowPlan.Has(write.Key) && !Hours.HoursPlan.Has(write.Key) && !_run.Swarm.UsesFront)
        {
            _run.World.Violate(
                "acknowledged-unapplied", $"node {Id} acknowledges a change of {write.Key}, which no replica applied");
        }
    }

    /// <summary>Checks that no node still claims by an older revision when a change of a route is answered. A retired
    /// node has no replica, so it claims nothing.</summary>
    private void CheckInForce(SystemCommandKind kind, in JobAnswer answer)
    {
        var endsRevision = kind is SystemCommandKind.PauseRoute or SystemCommandKind.MarkRouteDeleting
            || (kind == SystemCommandKind.PutRoute && !answer.IsNew);
        if (!answer.IsOk || !endsRevision)
        {
            return;
        }

        var retired = _core?.SystemMachine?.Nodes.List().Where(static record => record.IsRetired) ?? [];
        foreach (var node in All.ExceptBy(retired.Select(static record => record.Node), static node => node.Id))
        {
            if (node._core is { } core && core.Routes.Revision < answer.Version && core.Gate.IsConfirmed(node.Now))
            {
                _run.World.Violate("in-force", $"{kind} of revision {answer.Version} is answered, node {node.Id} "
                    + $"is at {core.Routes.Revision}");
            }
        }
    }

    private void NoteArmed(GroupId group, ApplyOutput output)
    {
        var isLed = _core!.Engine.Find(group) is { Role: RaftRole.Leader } raft
            && raft.Term == _core.Trigger.TermOf(group);
        if (!isLed)
        {
            return;
        }

        foreach (var effect in output.Effects)
        {
            if (effect.Kind == JobEffectKind.Armed && !effect.InBacklog)
            {
                _armed.Add((group, effect.Due));
            }
        }
    }

    /// <summary>Checks that no job outside the backlogs is due before the time at which the sweeps begin.</summary>
    private void CheckWatermarks(NodeCore core)
    {
        foreach (var (group, due) in _armed)
        {
            var isLed = core.Engine.Find(group) is { Role: RaftRole.Leader } raft
                && raft.Term == core.Trigger.TermOf(group);
            if (isLed && core.Trigger.WatermarkOf(group) > due)
            {
                _run.World.Violate("watermark", $"node {Id} sweeps group {group} from "
                    + $"{core.Trigger.WatermarkOf(group)} on, a job waits for {due}");
            }
        }

        _armed.Clear();
    }

    private void NoteSend(SendRecord record, Route route)
    {
        _openSends.Add(record);
        _observer.Permits.Sent(route.Key, Id);
        if (route.RatePerSecond == 0)
        {
            return;
        }

        var gapMs = _paced.TryGetValue(route.Key, out var last) ? Now - last : long.MaxValue;
        var share = _core!.Gate.PaceOf(route.Key);
        if (gapMs < (1_000 / Math.Max(1, share)) - PaceToleranceMs)
        {
            _run.World.Violate("pace", $"node {Id} sends to {route.Key} after {gapMs} ms, "
                + $"its share is {share} a second");
        }

        _paced[route.Key] = Now;
    }

    private SendRecord? NewestSendOf(RouteKey route) =>
        _openSends.LastOrDefault(send => send.Info.Route == route.ToString());

    private int OpenSendsOf(string route, long nowUs) => _openSends.Count(send =>
        send.Info.Route == route && nowUs - send.StartUs <= send.TimeoutMs * 1_000L);

    /// <summary>Checks that no holder uses, or may use, more than its applied record.</summary>
    private void CheckGrants(SystemStateMachine machine, ReadOnlyMemory<byte> payload)
    {
        var isRead = SystemCommandCodec.TryDecode(payload.Span, out var commands) == ErrorCode.None;
        Invariant.Require(isRead);
        var changes = commands.OfType<GrantPermits>().SelectMany(command => command.Permits);
        foreach (var change in changes.Where(static change => change.Node != NodeId.None))
        {
            var record = machine.Permits.Of(change.Route, change.Node, change.Session);
            var isLowered = _observer.Permits.Granted(machine, change, record);
            var holder = All[change.Node.Value - 1];
            if (holder._core is not { } core || core.Gate.Session != change.Session)
            {
                continue;
            }

            holder.CheckShare(change.Route);
            var open = holder.OpenSendsOf(change.Route.ToString(), _observer.Violations.NowUs);
            if (isLowered && open > record.Slots && !_observer.Routes.MayBeGone(change.Route.ToString()))
            {
                _run.World.Violate("permit", $"node {holder.Id} has {open} open requests of {change.Route} "
                    + $"(the newest of {holder.NewestSendOf(change.Route)}), "
                    + $"its record is lowered to {record.Slots}");
            }
        }
    }

    private void CheckShares(NodeCore core)
    {
        if (_limited.Revision != core.Routes.Revision)
        {
            _limited = (core.Routes.Revision, [.. core.Routes.List().Where(static route => route.IsLimited)]);
        }

        foreach (var route in _limited.Routes)
        {
            CheckShare(route.Key);
        }
    }

    /// <remarks>The permits of a deleted route end with it, before its holders know.</remarks>
    private void CheckShare(RouteKey key)
    {
        var share = _core!.Routes.TryGet(key, out var route) ? _core.Gate.ShareOf(route, Now) : default;
        var record = share is { Slots: 0, Rate: 0 } ? default : _observer.Permits.RecordOf(key, Id, _core.Gate.Session);
        if ((share.Slots > record.Slots || share.Rate > record.Rate) && !_observer.Routes.MayBeGone(key.ToString()))
        {
            _run.World.Violate("permit", $"node {Id} may use {share}, its record is {record}");
        }
    }

    /// <summary>Checks that a replica whose end was synced is still known to be dead after a restart.</summary>
    private void CheckEnded(IReadOnlyCollection<ReplicaId> dead)
    {
        foreach (var (group, replica) in _ended)
        {
            if (!dead.Contains(replica))
            {
                _run.World.Violate("dead-forgotten", $"node {Id} does not know that replica {replica} of group "
                    + $"{group} is dead");
            }
        }
    }

    private void ForgetChecks()
    {
        _committedAtRead.Clear();
        _clockHeardAt.Clear();
        _paced.Clear();
        _probings.Clear();
        _openSends.Clear();
        _armed.Clear();
        _apartSince.Clear();
    }
}
