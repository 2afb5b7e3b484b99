using System.Runtime.InteropServices;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Permits;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>Keeps the deadlines of the leases in the vnodes that this node leads, and ends those that lapse.</summary>
/// <remarks>Deadlines are not replicated. A new leader gives each lease its full length again, so neither a change of
/// leader nor an outage takes a job from a worker that is alive.</remarks>
internal sealed class Leases(NodeContext node) : Duty, IWaiterOwner
{
    private const int LapseAgainMs = 50;
    private const int StaleTimersMin = 256;
    private readonly Dictionary<(GroupId Group, CommandNumber Claim), Lease> _leases = [];
    private readonly PriorityQueue<Lease, (long At, long Claim, int Group)> _timers = new();
    private readonly Awaited<(Lease? Lease, SettleLease Command, ulong? Call)> _settles = new();

    public LeaseSlots Slots { get; } = new(node.Gate);

    /// <summary>The open leases, in no particular order.</summary>
    public IReadOnlyCollection<Lease> Open => _leases.Values;

    private AttemptPolicy Policy => node.Trigger.Policy;

    public override MonoMs NextDeadline(MonoMs now) =>
        _timers.TryPeek(out _, out var first) ? new MonoMs(first.At) : MonoMs.Never;

    /// <summary>Whether this node leads a group and knows all its leases.</summary>
    public bool Knows(GroupId group) => node.Engine.Find(group) is { Role: RaftRole.Leader } core
        && node.Replicas.Find(group) is { IsDamaged: false } replica && replica.ArmedTerm == core.Term;

    /// <summary>Returns the open lease that a worker names; null if there is none.</summary>
    public Lease? Find(GroupId group, JobKey key, in LeaseId id) =>
        _leases.TryGetValue((group, id.Claim), out var lease) && lease.Key == key && lease.Id == id ? lease : null;

    /// <summary>Returns the stored claim of an open lease.</summary>
    public OpenClaim ClaimOf(Lease lease) =>
        ((JobStateMachine)node.Replicas[lease.Group].Machine).VNode.Jobs.ClaimOf(lease.Key)!;

    /// <summary>Whether this node has the route's hours and backoff. After a start, it can lead a vnode before it has
    /// applied the routes. A confirmed table counts too, because a recovery can lose revisions.</summary>
    public bool KnowsRouteOf(Lease lease, MonoMs now) =>
        node.Gate.IsConfirmed(now) || node.Routes.Revision >= ClaimOf(lease).RouteRevision;

    /// <summary>Returns whether an attempt has reached the route's timeout.</summary>
    public bool HasTimedOut(Lease lease, MonoMs now, UnixMs time)
    {
        var claim = ClaimOf(lease);
        NoteTimeout(claim, now, time);
        return claim.TimeoutMs != RouteLimits.NoTimeoutMs && now >= claim.TimeoutAt;
    }

    /// <summary>Lets a lease lapse in this turn, because its worker cannot be running.</summary>
    public void LapseNow(Lease lease, MonoMs now)
    {
        if (lease.Deadline > now)
        {
            lease.Deadline = now;
            SetTimer(lease, now);
        }
    }

    public void OnHandedOver(ClaimRecord claim, NodeId front, MonoMs now, NodeOutput output)
    {
        var lease = _leases[(claim.Group.Id, claim.Number)];
        lease.HandedTo = (front, now);
        lease.IsOvertaking = claim.IsOvertaking;
        Slots.Take(lease, now);
        if (lease.BeginsWithReceipt)
        {
            lease.Deadline = now + PullTiming.ReceiptMs;
        }
        else
        {
            Begin(lease, claim.SentAt, now, output);
        }
    }

    /// <summary>Records the start of an attempt, and so its lateness.</summary>
    public static void Begin(Lease lease, UnixMs at, MonoMs now, NodeOutput output)
    {
        lease.BeginsWithReceipt = false;
        lease.SentAt = at;
        lease.BegunAt = now;
        output.WorkerAttempts.Add(new WorkerAttempt(lease.Id.Route, lease.Key, at - lease.LateFrom));
    }

    /// <summary>Returns the command that ends a lease. The caller sets its outcome.</summary>
    public static SettleLease CommandOf(JobKey key, in LeaseId id, Lease? lease, MonoMs now, UnixMs time) => new()
    {
        Time = time,
        Key = key,
        Version = id.Version,
        Claim = id.Claim,
        Route = id.Route,
        Salt = id.Salt,
        At = lease?.SentAt ?? time,
        OpenedAt = lease?.OpenedAt ?? default,
        DurationMs = lease?.DurationMsAt(now, time) ?? 0,
    };

    /// <summary>Proposes the end of a lease. The result goes to the open call, if there is one.</summary>
    public void Settle(GroupId group, Lease? lease, SettleLease command, ulong? call, MonoMs now, NodeOutput output) =>
        node.Proposer.Add(node.Replicas[group], command, new(this, _settles.Add((lease, command, call))), now, output);

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var (lease, command, call) = _settles.Take(token);
        if (call is { } open)
        {
            node.Calls.Answer(open, answer, output);
        }
        else if (lease is { IsOver: false })
        {
            lease.IsLapsing = false;
            SetTimer(lease, now + LapseAgainMs);
        }

        var isReturned = command.Outcome == OutcomeKind.Release
            || command is { Outcome: OutcomeKind.Postpone, Error: AttemptError.Postponed or AttemptError.Declined };
        if (answer.IsOk && lease is not null && !isReturned)
        {
            Record(lease, command, answer.State, output);
        }
    }

    public override void Advance(MonoMs now, NodeOutput output)
    {
        Slots.FreeHandedOver(now);
        while (_timers.TryPeek(out var lease, out var timer) && (lease.IsOver || timer.At <= now.Value))
        {
            _timers.Dequeue();
            if (!lease.IsOver && !lease.IsLapsing)
            {
                OnTimer(lease, now, output);
            }
        }

        if (_timers.Count > (2 * _leases.Count) + StaleTimersMin)
        {
            // Most leases end long before their timers.
            var open = new List<(Lease Lease, (long, long, int))>(_timers.UnorderedItems);
            _timers.Clear();
            _timers.EnqueueRange(open.FindAll(static timer => !timer.Lease.IsOver));
        }
    }

    public override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        if (applied.Replica.Machine is not JobStateMachine jobs)
        {
            return;
        }

        if (!applied.IsArmed)
        {
            FollowLeases(applied, jobs, now);
            return;
        }

        foreach (ref readonly var effect in CollectionsMarshal.AsSpan(applied.Output.Effects))
        {
            if (effect.Kind == JobEffectKind.Claimed && jobs.VNode.Jobs.ClaimOf(effect.Key) is { LeaseMs: > 0 } claim
                && claim.Number == effect.Claim)
            {
                var terms = new AttemptTerms(
                    claim.Route, effect.FailedCount, effect.TriedSince, claim.GiveUpAt, effect.ExpiresAt);
                claim.TimeoutAt = TimeoutOf(claim, now, claim.At);
                var job = new ClaimedJob(effect.Salt, effect.Due, terms, effect.LapseCount, effect.Content?.Progress);
                Add(applied.Replica, claim, job, now);
            }
            else if (effect.Kind == JobEffectKind.Settled && _leases.Count > 0
                && _leases.TryGetValue((applied.Replica.Group, effect.Claim), out var lease))
            {
                Slots.Free(lease, now);
                Remove(lease);
            }
        }
    }

    public override void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        RemoveAll(replica.Group, now);
        if (replica.Machine is not JobStateMachine jobs)
        {
            return;
        }

        foreach (var view in jobs.OpenClaims)
        {
            if (view.IsLease)
            {
                var claim = jobs.VNode.Jobs.ClaimOf(view.Key)!;
                var terms = new AttemptTerms(
                    claim.Route, view.FailedCount, view.TriedSince, claim.GiveUpAt, view.ExpiresAt);
                var job = new ClaimedJob(view.Salt, view.Due, terms, view.LapseCount, view.Progress);
                Slots.Take(Add(replica, claim, job, now), now);
            }
        }
    }

    public override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output) =>
        RemoveAll(replica.Group, now);

    /// <summary>Converts a claim's timeout to the monotonic clock, so that no later step moves it.</summary>
    private static MonoMs TimeoutOf(OpenClaim claim, MonoMs now, UnixMs time) =>
        now + (UnixMs.Max(claim.At, claim.Place.Due) + claim.TimeoutMs - UnixMs.Max(claim.At, time));

    /// <summary>Converts a claim's timeout, or corrects an earlier conversion.</summary>
    /// <remarks>A slow clock or a delayed reading can make the group's time lag, which would prolong the attempt. So a
    /// later time may shorten it, but only by as much as the clocks differed at first. More would be a step.</remarks>
    private void NoteTimeout(OpenClaim claim, MonoMs now, UnixMs time)
    {
        var timeoutAt = TimeoutOf(claim, now, time);
        if (claim.TimeoutAt is null)
        {
            claim.TimeoutAt = timeoutAt;
            claim.TimeoutAtMin = TimeoutOf(claim, now, node.Clock.Due.Highest(now));
        }
        else if (timeoutAt < claim.TimeoutAt && claim.TimeoutAtMin is { } earliest)
        {
            claim.TimeoutAt = timeoutAt > earliest ? timeoutAt : earliest;
        }
    }

    /// <summary>A follower needs the timeouts too, because a step of the clocks often changes the leader. It may
    /// also still hold the slots of leases that it has handed over.</summary>
    private void FollowLeases(in AppliedEntry applied, JobStateMachine jobs, MonoMs now)
    {
        foreach (ref readonly var effect in CollectionsMarshal.AsSpan(applied.Output.Effects))
        {
            if (effect.Kind == JobEffectKind.Claimed && jobs.VNode.Jobs.ClaimOf(effect.Key) is { LeaseMs: > 0 } claim
                && node.Clock.TryNow(applied.Replica.Group, now, out var time))
            {
                NoteTimeout(claim, now, time);
            }
            else if (effect.Kind == JobEffectKind.Settled)
            {
                Slots.FreeIfHandedOver(applied.Replica.Group, effect.Claim, now);
            }
        }
    }

    private void Record(Lease lease, SettleLease command, JobState state, NodeOutput output)
    {
        var isDone = command.Outcome == OutcomeKind.Complete;
        var verdict = isDone ? AttemptVerdict.Done
            : command.Error is AttemptError.Worker or AttemptError.Postponed ? AttemptVerdict.Retry
            : AttemptVerdict.Unknown;
        var result = new AttemptResult(verdict, command.Error, command.DurationMs) { Message = command.Message };
        var latenessMs = lease.SentAt - lease.LateFrom;
        output.WorkerAttempts.Add(new WorkerAttempt(lease.Id.Route, lease.Key, latenessMs, result) { State = state });
        if (isDone)
        {
            node.Trigger.Pull.NoteDone(lease.Id.Route, lease.SentAt, command.Time, lease.IsOvertaking);
        }
        else if (command.Error is AttemptError.Worker or AttemptError.Timeout or AttemptError.LeaseExpired)
        {
            node.Trigger.Pull.NoteFailed(lease.Id.Route);
        }
    }

    private Lease Add(GroupReplica replica, OpenClaim claim, in ClaimedJob job, MonoMs now)
    {
        var sentAt = claim.At > job.Due ? claim.At : job.Due;
        var firstMs = PermitTiming.Waited(PullTiming.ArrivalMs + claim.LeaseMs);
        var lease = new Lease
        {
            Group = replica.Group,
            Term = replica.ArmedTerm,
            Key = claim.Key,
            Id = new LeaseId(claim.Route, claim.Version, claim.Number, job.Salt),
            Mode = claim.Mode,
            Due = job.Due,
            OpenedAt = Policy.OpenedAt(claim.Route, job.Due, claim.At),
            Terms = job.Terms,
            LapseCount = job.LapseCount,
            EarlierProgress = job.Progress,
            SentAt = sentAt,
            BegunAt = claim.TimeoutAt is { } timeoutAt ? timeoutAt - claim.TimeoutMs : null,
            Deadline = now + (claim.AwaitsReceipt ? PullTiming.ReceiptMs : firstMs),
            BeginsWithReceipt = claim.AwaitsReceipt,
        };
        _leases.Add((lease.Group, claim.Number), lease);
        node.Trigger.Pull.AddLeases(lease.Group, claim.Route, change: 1);
        SetTimer(lease, lease.Deadline);
        return lease;
    }

    private void Remove(Lease lease)
    {
        lease.IsOver = true;
        _leases.Remove((lease.Group, lease.Id.Claim));
        node.Trigger.Pull.AddLeases(lease.Group, lease.Id.Route, change: -1);
    }

    private void RemoveAll(GroupId group, MonoMs now)
    {
        foreach (var lease in _leases.Values)
        {
            if (lease.Group == group)
            {
                Slots.HandOver(lease, now);
                Remove(lease);
            }
        }
    }

    private void SetTimer(Lease lease, MonoMs at) =>
        _timers.Enqueue(lease, (at.Value, lease.Id.Claim.Value, lease.Group.Value));

    private void OnTimer(Lease lease, MonoMs now, NodeOutput output)
    {
        // Another leader may have renewed the lease since its term.
        var isCurrent = Knows(lease.Group) && node.Replicas[lease.Group].ArmedTerm == lease.Term;
        var mayLapse = now >= lease.Deadline && isCurrent && lease.OpenReceiptCount == 0;
        if (!mayLapse || !KnowsRouteOf(lease, now) || !node.Clock.TryNow(lease.Group, now, out var time))
        {
            SetTimer(lease, now < lease.Deadline ? lease.Deadline : now + LapseAgainMs);
            return;
        }

        lease.IsLapsing = true;
        Settle(lease.Group, lease, LapseOf(lease, now, time), call: null, now, output);
    }

    private SettleLease LapseOf(Lease lease, MonoMs now, UnixMs time)
    {
        var command = CommandOf(lease.Key, lease.Id, lease, now, time);
        var claim = ClaimOf(lease);
        if (claim.AwaitsReceipt)
        {
            return command with { Outcome = OutcomeKind.Release };
        }

        if (claim.Note is { } note)
        {
            return CrashOf(lease, note, command);
        }

        // A worker that gives no name may let a lease lapse on purpose, instead of reporting a failure.
        var hasArrived = HasArrived(lease, now);
        command = command with
        {
            Outcome = AttemptPolicy.Judge(lease.Mode, AttemptVerdict.Unknown, hasBegun: true, isOfJob: hasArrived),
            Error = hasArrived ? AttemptError.LeaseExpired : AttemptError.LeaderLost,
        };

        // A job that was lost on its way keeps its due time, so the next attempt shows how late it is.
        var keptDue = ClockSteps.IsTakenBack(lease.Due, time) ? time : lease.Due;
        var due = hasArrived ? time + DrawBackoffMs(lease) : keptDue;
        return Policy.WithRetry(command, lease.Terms, due);
    }

    /// <summary>A worker has begun the job, and is gone. Its stored note proves that, even if this node has ended
    /// together with it.</summary>
    private SettleLease CrashOf(Lease lease, WorkNote note, SettleLease command)
    {
        var lapseCount = lease.LapseCount + 1;
        var hasAdvanced = note.Progress is not null && note.Progress != lease.EarlierProgress;

        // An at-most-once job may have done its work, and runs again only if an operator says so.
        var isGuilty = lease.Mode != DeliveryMode.AtMostOnce && Suspects.IsGuilty(lapseCount, hasAdvanced);
        var verdict = isGuilty ? AttemptVerdict.Never : AttemptVerdict.Unknown;
        var crash = command with
        {
            Outcome = AttemptPolicy.Judge(lease.Mode, verdict, hasBegun: true, isOfJob: false),
            Error = AttemptError.LeaseExpired,
            Message = isGuilty ? $"The job has lost its worker {lapseCount} times in a row. It may crash it." : null,
        };
        return Policy.WithRetry(crash, lease.Terms, command.Time);
    }

    /// <summary>A job that has never failed is unlikely to have killed its worker, so it returns at once.</summary>
    private long DrawBackoffMs(Lease lease) =>
        lease.Terms.FailedCount == 0 ? 0 : Policy.DrawBackoffMs(lease.Id.Route, lease.Terms.FailedCount + 1);

    /// <summary>Without a call of its worker, a job counts as arrived if no node or link on its way has failed.
    /// </summary>
    private bool HasArrived(Lease lease, MonoMs now)
    {
        if (lease.IsAtWorker || lease.HandedTo is not var (front, at))
        {
            return lease.IsAtWorker;
        }

        return node.Peers.IsSteadySince(front, at, now);
    }

    private readonly record struct ClaimedJob(
        ulong Salt, UnixMs Due, AttemptTerms Terms, int LapseCount, string? Progress);
}
