using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>Proposes the steps that <see cref="ScheduleRounds"/> plans for the vnodes that this node leads.</summary>
internal sealed class Schedules(NodeContext node) : Duty, IWaiterOwner
{
    /// <summary>After this many schedules, the other vnodes wait for the next turn.</summary>
    private const int SchedulesPerTurn = 64;

    /// <summary>The vnodes divide this many schedules among their rounds. They take turns in a herd.</summary>
    private const int RotationRows = 128;

    private const int RoundRowsMin = 8;

    /// <summary>This much meta counts as one more schedule of the turn.</summary>
    private const int BytesPerSchedule = 16 * 1024;

    private readonly SchedulePlanner _planner = new(node.Options.TimeZones);
    private readonly Dictionary<GroupId, ScheduleRounds> _led = [];

    /// <summary>The led vnodes that had schedules at some time in this term. Rounds never visit the others.</summary>
    private readonly List<GroupReplica> _scheduling = [];

    /// <summary>All commands of a round have the same token.</summary>
    private readonly Awaited<(ScheduleRounds Rounds, MonoMs ProposedAt)> _openRounds = new();
    private readonly RecentCommands _uncommitted = new();

    private MonoMs _nextRoundAt = MonoMs.Never;
    private int _firstPlanned;
    private CommandNumber _routesSeen;

    /// <summary>A change of the routes may resume suspended schedules.</summary>
    public override bool HasWork(MonoMs now) => _nextRoundAt <= now || _routesSeen != node.Routes.Revision;

    public override MonoMs NextDeadline(MonoMs now) => _nextRoundAt;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (!HasWork(now))
        {
            return;
        }

        _nextRoundAt = MonoMs.Never;
        _routesSeen = node.Routes.Revision;
        _planner.Level = node.Engine.Level;
        var (replicas, left, first) = (_scheduling, SchedulesPerTurn, _firstPlanned);
        var isHerdWaiting = false;
        for (var i = 0; i < replicas.Count; i++)
        {
            var replica = replicas[(first + i) % replicas.Count];
            var rounds = _led[replica.Group];
            if (rounds.TrySleep())
            {
                continue;
            }

            if (left <= 0)
            {
                _nextRoundAt = now;
                if (!isHerdWaiting)
                {
                    _firstPlanned = (first + i) % replicas.Count;
                }

                return;
            }

            rounds.IsHerdHeld = rounds.HasHerd
                && _uncommitted.CountAt(now, RecentCommands.CountedMsMax) >= node.Trigger.HerdOpenMax;
            if (rounds.IsHerdHeld)
            {
                // The end of any round brings the next turn, and the first vnode that had to wait begins it.
                if (!isHerdWaiting)
                {
                    _firstPlanned = (first + i) % replicas.Count;
                }

                isHerdWaiting = true;
            }

            var next = RunRound(replica, rounds, ref left, now, output);
            _nextRoundAt = MonoMs.Min(_nextRoundAt, next);
        }
    }

    public override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        if (applied.IsArmed && (_led.TryGetValue(applied.Replica.Group, out var rounds)
            ? rounds.HasNews
            : TryBegin(applied.Replica)))
        {
            _nextRoundAt = now;
        }
    }

    public override void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        End(replica);
        if (TryBegin(replica))
        {
            _nextRoundAt = now;
        }
    }

    public override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output) => End(replica);

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var (rounds, proposedAt) = _openRounds[token];
        _uncommitted.Remove(proposedAt);
        rounds.OnAnswer(answer.Code, now);
        if (rounds.OpenCount == 0)
        {
            _openRounds.Remove(token);
            _nextRoundAt = now;
        }
    }

    private bool TryBegin(GroupReplica replica)
    {
        if (replica.Machine is not JobStateMachine { ScheduleCount: > 0 } jobs || node.Options.Trigger.IsInspected)
        {
            return false;
        }

        _led.Add(replica.Group, new ScheduleRounds(jobs, _planner, node.Routes));
        _scheduling.Add(replica);
        return true;
    }

    private void End(GroupReplica replica)
    {
        if (_led.Remove(replica.Group))
        {
            _scheduling.Remove(replica);
        }
    }

    /// <returns>When to look at the vnode again.</returns>
    private MonoMs RunRound(GroupReplica replica, ScheduleRounds rounds, ref int left, MonoMs now, NodeOutput output)
    {
        const int BlockedRetryMs = 100;
        var group = replica.Group;
        if (!node.Clock.TryNow(group, now, out var time) || node.Room.IsFull(group, now)
            || node.Engine.Level < FeatureLevel.Schedules)
        {
            return now + BlockedRetryMs;
        }

        if (rounds.NextRound(now, time) is var at && at > now)
        {
            return at;
        }

        try
        {
            left -= Math.Max(RoundRowsMin, ProposeRound(replica, rounds, time, now, output));
        }
        catch (RowsDamagedException)
        {
            // This removes the vnode from the list that the caller visits, so the caller may skip another one.
            node.Replicas.MarkDamaged(replica, now, output);
            return now;
        }

        return rounds.TrySleep() ? MonoMs.Never : rounds.NextRound(now, time);
    }

    /// <returns>The round's share of <see cref="SchedulesPerTurn"/>.</returns>
    private int ProposeRound(GroupReplica replica, ScheduleRounds rounds, UnixMs time, MonoMs now, NodeOutput output)
    {
        var rowsMax = Math.Clamp(RotationRows / _led.Count, RoundRowsMin, ScheduleRounds.RowsMax);
        var probe = ((JobStateMachine)replica.Machine).Probe;
        rounds.IsMemoryShort = node.Replicas.Checkpoints.IsShort || replica.Store.IsBehind;
        rounds.AreRoutesUnproven = node.Gate.LatestConfirmedRequest() == 0;
        rounds.Rows.Begin(probe);
        var planned = rounds.Plan(now, time, rounds.IsHerdHeld ? 1 : rowsMax);
        if (rounds.Rows.End(probe, replica.Group) is { } fetch)
        {
            output.Fetches.Add(fetch with { Resume = (at, _) => _nextRoundAt = at });
        }

        if (planned.Count == 0)
        {
            return 0;
        }

        _uncommitted.Add(planned.Count, now);
        var waiter = new Waiter(this, _openRounds.Add((rounds, now)));
        var bytes = 0L;
        foreach (var (command, growth) in planned)
        {
            bytes += growth.Bytes;
            var reserved = default(Reservation);
            var verdict = command.Occurrence is null
                ? ErrorCode.None
                : node.Usage.Reserve(node.Usage.RoomOf(command.Key.Database, now), growth, now, ref reserved);
            if (verdict == DatabaseUsage.MustWait)
            {
                // The next round plans this step again.
                waiter.Answer(new JobAnswer(verdict), now, output);
                continue;
            }

            var step = command with { Salt = node.NextSalt(), Terms = new DatabaseTerms(0, 0, verdict) };
            node.Proposer.Add(replica, step, waiter with { Reserved = reserved }, now, output);
        }

        return planned.Count + (int)(bytes / BytesPerSchedule);
    }
}
