using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Nodes;

/// <content>Calls of clients, messages of other nodes, transfers.</content>
public sealed partial class SimNode
{
    private readonly Dictionary<ulong, ClientCall> _calls = [];
    private readonly Dictionary<ulong, PollCall> _polls = [];
    private ulong _nextCall;
    private bool _hasAnswered;
    private long _wheelMissed;
    private MonoMs _confirmedBy;

    private ExtendChecker Extends => field ??= new(_run.World);

    /// <summary>Begins to hand a group's leadership over: no new claims, then the transfer.</summary>
    public bool BeginTransfer(GroupId group, ReplicaId target)
    {
        if (Core is not { } core || !core.BeginHandover(group, target, Now))
        {
            return false;
        }

        Turn();
        return true;
    }

    private void TakeCall(NodeLoop loop, object attachment)
    {
        if (attachment is ClientCall[] calls)
        {
            Array.ForEach(calls, each => TakeCall(loop, each));
            return;
        }

        var token = ++_nextCall;
        if (attachment is PollCall poll)
        {
            _polls.Add(token, poll);
            loop.Core.Pull(token, poll.Request, loop.Now, loop.Output);
            return;
        }

        var call = (ClientCall)attachment;
        _calls.Add(token, call);
        Executed.CountCall(_run.World, call.Request);
        NoteRead(token, call);
        Extends.OnCall(token, call.Request);
        loop.Call(token, call.Group, call.Request);
    }

    private void OnApplied(GroupReplica replica, Entry entry, ApplyOutput output)
    {
        if (entry.Kind == EntryKind.Commands && _core!.Engine.Find(replica.Group) is { Role: RaftRole.Leader })
        {
            Executed.CountEntry(_run.World, replica.Group, entry.Payload);
        }

        if (_run.Swarm.LosesMajority)
        {
            return;
        }

        using var disarmed = Host.DiskErrors.Disarm();
        var watch = _watches[replica.Group];
        Meter.Applied(output.Answers.Count);
        _observer.Raft.CheckSynced(watch, entry.Index);
        var isNew = _observer.Raft.Applied(watch, entry.Index, replica.Machine.ContentHash);
        if (replica.Group.IsSystem)
        {
            if (isNew && entry.Kind == EntryKind.Commands)
            {
                CheckGrants((SystemStateMachine)replica.Machine, entry.Payload);
            }

            return;
        }

        NoteArmed(replica.Group, output);
        if (isNew && !_run.Swarm.UsesFront)
        {
            var payload = entry.Kind == EntryKind.Commands ? entry.Payload : default;
            if (_run.World.IsTraceOn)
            {
                TraceEffects(replica.Group, entry.Index, output);
            }

            _observer.Jobs.EntryApplied(replica.Group, entry.Index, entry.Term, payload, output);
        }
    }

    private void TraceEffects(GroupId group, LogIndex index, ApplyOutput output)
    {
        foreach (var effect in output.Effects)
        {
            var what = $"{effect.Kind} {effect.Key} version {effect.Version} due {effect.Due} claim {effect.Claim}";
            _run.World.Trace($"group {group} at {index}: {what} {effect.Mode} {effect.State} {effect.Code}");
        }

        output.ScheduleEvents.ForEach(happened => _run.World.Trace($"group {group} at {index}: {happened}"));
        output.Covered.ForEach(covered => _run.World.Trace($"group {group} at {index}: {covered}"));
    }

    private void OnHandover(GroupId group, Term term)
    {
        _observer.Jobs.Transferring(group, term);
        _run.World.Count(NodeCounters.Transfers);
    }

    private void TellDuties(NodeCore core)
    {
        _observer.WheelMissed(Id, core.Trigger.Counters.WheelMissed - _wheelMissed);
        _wheelMissed = core.Trigger.Counters.WheelMissed;
        core.Gate.IsConfirmed(Now);
        if (core.Gate.ConfirmedBy > _confirmedBy)
        {
            _confirmedBy = core.Gate.ConfirmedBy;
            var agoMs = Now - _confirmedBy;
            _observer.Jobs.RouteTableConfirmed(Id, _observer.Violations.NowUs - (agoMs * 1_000));
            CheckShares(core);
        }
    }

    /// <inheritdoc/>
    public void Answer(in CallAnswer answer)
    {
        _hasAnswered = true;
        if (_calls.Remove(answer.Token, out var call))
        {
            CheckAnswer(answer.Token, call, answer.Answer);
            Extends.OnAnswer(answer.Token, _core?.Engine.Find(call.Group), answer.Answer);
            var reply = new ClientAnswer(call, answer.Answer, answer.Leader);
            _run.Network.Send(Host, call.Client, CallLane, [], reply);
        }
        else if (_polls.Remove(answer.Token, out var poll))
        {
            CheckHandedOut(poll.Request, answer.Answer.Body as PulledJobs ?? new([]));
            _run.Network.Send(Host, poll.Client, CallLane, [], new PollAnswer(poll, answer.Answer));
        }
    }

    private void CheckHandedOut(PollRequest poll, PulledJobs response)
    {
        if (_run.Swarm.UsesFront)
        {
            return;
        }

        if (poll.Route == Flow.FlowPlan.Pull.Key)
        {
            _observer.Jobs.Flow.HandedOut(response);
        }
        else if (poll.Route == Hours.HoursPlan.Pull.Key)
        {
            _observer.Jobs.Hours.HandedOut(response);
        }
        else
        {
            _observer.Jobs.Leases.HandedOut(poll, response);
        }
    }

    private void EndAnswers()
    {
        if (_hasAnswered)
        {
            _hasAnswered = false;
            CrashIf(Kernel.CrashPoint.AfterAnswer);
        }
    }

    private void ForgetAll()
    {
        _calls.Clear();
        _polls.Clear();
        _appliedAtSearch.Clear();
        _ending.Clear();
        _wheelMissed = 0;
        (_hasHeardClocks, _clockErrorMs) = (false, null);
        _confirmedBy = default;
        ForgetChecks();
        _hasAnswered = false;
    }
}
