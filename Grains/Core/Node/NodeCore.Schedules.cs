using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <content>Proposes clients' changes of schedules, and the steps that <see cref="ScheduleRounds"/> plans.</content>
public sealed partial class NodeCore
{
    /// <summary>After this many schedules, the other vnodes wait for the next turn.</summary>
    private const int SchedulesPerTurn = 256;

    private readonly SchedulePlanner _planner;
    private readonly Dictionary<ulong, ScheduleRounds> _openRounds = [];
    private MonoMs _nextRoundAt = MonoMs.Never;
    private ulong _lastRound;
    private int _firstPlanned;

    private void CallSchedule(ulong token, GroupId group, JobRequest request, MonoMs now, NodeOutput output)
    {
        var command = ScheduleCommand.Of(request);
        if (command is PutSchedule { Definition.Content.Route: var route }
            && RefusalFor(group, route) != ErrorCode.None)
        {
            AwaitRoute(token, group, request with { Content = request.Content with { Route = route } }, now, output);
            return;
        }

        var hasTime = TryTime(group, now, out var time);
        var refusal = command is null ? ErrorCode.InvalidRequest
            : Engine.Level < command.LevelNeeded ? ErrorCode.Unavailable
            : !hasTime ? ErrorCode.Overloaded
            : RefusalOf(group, command, now, output);
        if (refusal != ErrorCode.None)
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(refusal), default));
            return;
        }

        command = command! with { Time = time, RouteRevision = Routes.Revision, Salt = _salts.Next() };
        AddLimited((token, group, request), command, now, output);
    }

    /// <summary>Refuses a change whose jobs could not be stored or sent.</summary>
    private ErrorCode RefusalOf(GroupId group, ScheduleCommand command, MonoMs now, NodeOutput output)
    {
        if (command is not (PauseSchedule or DeleteSchedule) && Engine.IsStorageFull(group))
        {
            return ErrorCode.StorageFull;
        }

        if (command is not (ResumeSchedule or RunSchedule or BackfillSchedule))
        {
            return ErrorCode.None;
        }

        var found = Look(new PendingRead(0, group, command.Key) { IsOfSchedule = true }, now, output);
        if (found.View is not { } view)
        {
            return found.Code == ErrorCode.ScheduleNotFound ? ErrorCode.None : found.Code;
        }

        var row = ScheduleTable.Decode(view.Row);
        return ScheduleRounds.IsRouteDeleted(Routes, row) ? ErrorCode.RouteDeleted : ErrorCode.None;
    }

    private void AdvanceSchedules(MonoMs now, NodeOutput output)
    {
        if (now < _nextRoundAt)
        {
            return;
        }

        _nextRoundAt = MonoMs.Never;
        var (left, first) = (SchedulesPerTurn, _firstPlanned);
        for (var i = 0; i < _order.Count; i++)
        {
            var replica = _order[(first + i) % _order.Count];
            if (replica.Rounds is not { } rounds || rounds.TrySleep())
            {
                continue;
            }

            if (left <= 0)
            {
                (_nextRoundAt, _firstPlanned) = (now, (first + i) % _order.Count);
                return;
            }

            var next = RunRound(replica, rounds, ref left, now, output);
            _nextRoundAt = MonoMs.Min(_nextRoundAt, next);
        }
    }

    /// <returns>When to look at the vnode again.</returns>
    private MonoMs RunRound(GroupReplica replica, ScheduleRounds rounds, ref int left, MonoMs now, NodeOutput output)
    {
        const int BlockedRetryMs = 100;
        var group = replica.Group;
        if (!TryTime(group, now, out var time) || Engine.IsStorageFull(group) || Engine.Level < FeatureLevel.Schedules)
        {
            return now + BlockedRetryMs;
        }

        if (rounds.NextRound(now, time) is var at && at > now)
        {
            return at;
        }

        try
        {
            left -= Math.Max(SchedulesPerTurn / 32, ProposeRound(replica, rounds, time, now, output));
        }
        catch (RowsDamagedException)
        {
            MarkDamaged(replica, now, output);
            return MonoMs.Never;
        }

        return rounds.TrySleep() ? MonoMs.Never : rounds.NextRound(now, time);
    }

    private int ProposeRound(GroupReplica replica, ScheduleRounds rounds, UnixMs time, MonoMs now, NodeOutput output)
    {
        var planned = rounds.Plan(now, time);
        var waiter = new Waiter(WaiterKind.Schedule, ++_lastRound);
        if (planned.Count > 0)
        {
            _openRounds.Add(waiter.Token, rounds);
        }

        foreach (var (command, growth) in planned)
        {
            var reserved = default(Reservation);
            var verdict = command.Occurrence is null
                ? ErrorCode.None
                : _usage.Reserve(_usage.RoomOf(command.Key.Database, now), growth, now, ref reserved);
            if (verdict == DatabaseUsage.MustWait)
            {
                // The next round plans this step again.
                OnScheduleAnswer(waiter.Token, verdict, now);
                continue;
            }

            var step = command with { Salt = _salts.Next(), Terms = new DatabaseTerms(0, 0, verdict) };
            AddCommand(replica, step, waiter with { Reserved = reserved }, now, output);
        }

        return planned.Count;
    }

    private void OnScheduleAnswer(ulong token, ErrorCode code, MonoMs now)
    {
        var rounds = _openRounds[token];
        rounds.OnAnswer(code, now);
        if (rounds.OpenCount == 0)
        {
            _openRounds.Remove(token);
            _nextRoundAt = now;
        }
    }
}
