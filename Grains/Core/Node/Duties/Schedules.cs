using System.Linq;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>Proposes the steps that <see cref="ScheduleRounds"/> plans for the vnodes that this node leads.</summary>
/// <remarks>The vnodes take turns instead of waiting in the queue, because a herd's limit applies to all of them
/// together. A vnode that has had no schedule in this term is never visited.</remarks>
internal sealed class Schedules(NodeContext node) : VNodeDuty<Schedules.LedSchedules>(node)
{
    /// <summary>After this many schedules, the other vnodes wait for the next turn.</summary>
    private const int SchedulesPerTurn = 64;

    /// <summary>The vnodes divide this many schedules among their rounds. They take turns in a herd.</summary>
    private const int RotationRows = 128;

    private const int RoundRowsMin = 8;

    /// <summary>This much meta counts as one more schedule of the turn.</summary>
    private const int BytesPerSchedule = 16 * 1024;

    /// <summary>How often sleeping vnodes read the due clock again, in ms. It may have stepped.</summary>
    private const int ClockCheckEveryMs = 192;

    private readonly SchedulePlanner _planner = new(node.Options.TimeZones);
    private readonly RecentCommands _uncommitted = new();

    private MonoMs _nextRoundAt = MonoMs.Never;
    private MonoMs _clockCheckAt = MonoMs.Never;
    private int _firstPlanned;
    private int _schedulesLeft;
    private CommandNumber _routesSeen;

    /// <summary>The number of active schedules whose route was deleted, in the vnodes that this node leads.</summary>
    public long CutOffCount => Led.Values.Sum(static led => led.Rounds.CutOff.Count);

    /// <summary>A change of the routes may resume suspended schedules.</summary>
    public override bool HasWork(MonoMs now) =>
        NextDeadline(now) <= now || _routesSeen != Node.Routes.Revision;

    public override MonoMs NextDeadline(MonoMs now) => MonoMs.Min(_nextRoundAt, Node.CheckDeadline(_clockCheckAt));

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (!HasWork(now) && now < _clockCheckAt)
        {
            return;
        }

        _nextRoundAt = MonoMs.Never;
        _clockCheckAt = MonoMs.Never;
        _routesSeen = Node.Routes.Revision;
        _schedulesLeft = SchedulesPerTurn;
        var first = _firstPlanned;
        var isAnyWaiting = false;
        for (var i = 0; i < Led.Count; i++)
        {
            var index = (first + i) % Led.Count;
            var led = Led.GetAt(index).Value;
            if (led.Rounds.TrySleep())
            {
                continue;
            }

            var mustHerdWait = led.Rounds.HasHerd
                && _uncommitted.CountAt(now, RecentCommands.CountedMsMax) >= Node.Trigger.HerdOpenMax;
            if (!isAnyWaiting && (mustHerdWait || _schedulesLeft <= 0))
            {
                // The end of any round brings the next turn, and the first vnode that had to wait begins it.
                _firstPlanned = index;
                isAnyWaiting = true;
            }

            if (_schedulesLeft <= 0)
            {
                _nextRoundAt = now;
                return;
            }

            led.Rounds.MustHerdWait = mustHerdWait;
            RunStep(led, now, output);
            if (led.IsOver)
            {
                // Removing the damaged vnode may make this loop skip another one, so the next round begins at once.
                _nextRoundAt = now;
            }
        }
    }

    protected override LedSchedules? TryBegin(GroupReplica replica, JobStateMachine jobs, MonoMs now)
    {
        // A deleted schedule is not counted, but it wakes once more to remove its row.
        if ((jobs.ScheduleCount == 0 && jobs.NextWake is null) || Node.Options.Trigger.IsInspected)
        {
            return null;
        }

        _nextRoundAt = now;
        return new LedSchedules(replica, new ScheduleRounds(jobs, _planner, Node.Routes) { Group = replica.Group });
    }

    protected override void OnChanged(LedSchedules led, MonoMs now)
    {
        if (led.Rounds.HasNews)
        {
            _nextRoundAt = now;
        }
    }

    protected override void OnFetched(LedSchedules led, MonoMs now) => _nextRoundAt = now;

    protected override void Step(LedSchedules led, MonoMs now, NodeOutput output)
    {
        var next = RunRound(led, now, output);
        _nextRoundAt = MonoMs.Min(_nextRoundAt, next);
        _clockCheckAt = now + ClockCheckEveryMs;
    }

    protected override void OnAnswer(LedSchedules led, in JobAnswer answer, MonoMs proposedAt, MonoMs now)
    {
        _uncommitted.Remove(proposedAt);
        led.Rounds.OnAnswer(answer.Code, now);
        if (led.Rounds.OpenCount == 0)
        {
            _nextRoundAt = now;
        }
    }

    /// <returns>When to look at the vnode again.</returns>
    private MonoMs RunRound(LedSchedules led, MonoMs now, NodeOutput output)
    {
        const int BlockedRetryMs = 100;
        if (Node.Options.AreSchedulesHeld?.Invoke() == true
            || !Node.Clock.TryNow(led.Group, now, out var time) || Node.Room.IsFull(led.Group, now))
        {
            return now + BlockedRetryMs;
        }

        if (led.Rounds.NextRound(now, time) is var at && at > now)
        {
            return at;
        }

        _schedulesLeft -= Math.Max(RoundRowsMin, ProposeRound(led, time, now, output));
        return led.Rounds.TrySleep() ? MonoMs.Never : led.Rounds.NextRound(now, time);
    }

    /// <returns>The round's share of <see cref="SchedulesPerTurn"/>.</returns>
    private int ProposeRound(LedSchedules led, UnixMs time, MonoMs now, NodeOutput output)
    {
        var rounds = led.Rounds;
        var share = Math.Clamp(RotationRows / Led.Count, RoundRowsMin, ScheduleRounds.RowsMax);
        var rowsMax = rounds.MustHerdWait ? 1 : share;
        rounds.IsMemoryShort = Node.Replicas.Checkpoints.IsShort || led.Replica.Store.IsBehind;
        rounds.AreRoutesUnproven = Node.Gate.LatestConfirmedRequest() == 0;
        var isPlanned = TryPlan(led, () => rounds.Plan(now, time, rowsMax), output, out var planned);
        if (rounds.PassFetch is { } fetch)
        {
            output.Fetches.Add(fetch with { Resume = (at, _) => OnFetched(led, at) });
        }

        if (!isPlanned || planned.Count == 0)
        {
            return 0;
        }

        _uncommitted.Add(planned.Count, now);
        var bytes = 0L;
        foreach (var (command, growth) in planned)
        {
            bytes += growth.Bytes;
            var reserved = default(Reservation);
            var verdict = command.Occurrence is null
                ? ErrorCode.None
                : Node.Usage.Reserve(Node.Usage.RoomOf(command.Key.Database, now), growth, now, ref reserved);
            if (verdict == DatabaseUsage.MustWait)
            {
                // The next round plans this step again.
                OnAnswer(led, new JobAnswer(verdict), proposedAt: now, now);
                continue;
            }

            var step = command with { Salt = Node.NextSalt(), Terms = new DatabaseTerms(0, 0, verdict) };
            Propose(led, step, now, output, reserved);
        }

        return planned.Count + (int)(bytes / BytesPerSchedule);
    }

    internal sealed class LedSchedules(GroupReplica replica, ScheduleRounds rounds) : VNodeWork(replica, rounds.Rows)
    {
        public ScheduleRounds Rounds { get; } = rounds;
    }
}
