using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Triggering.Due;

namespace TimeMachine.Core.Triggering.Claims;

/// <summary>Moves each claim through its <see cref="ClaimStage"/>s, from its proposal until it is settled.</summary>
internal sealed class OpenClaims
{
    private readonly TriggerContext _context;
    private readonly TurnBuffer _buffer;
    private readonly DueJobs _due;
    private readonly AttemptPolicy _policy;
    private readonly ClaimTable _table;
    private readonly Outcomes _outcomes;
    private readonly SendCheck _sendCheck;

    public OpenClaims(TriggerContext context, TurnBuffer buffer, RouteQueues queues, DueJobs due, AttemptPolicy policy)
    {
        _context = context;
        _buffer = buffer;
        _due = due;
        _policy = policy;
        _table = new ClaimTable(context, queues);
        Deposed = new DeposedClaims(context, buffer);
        _outcomes = new Outcomes(context, buffer, _table, Deposed, policy);
        _sendCheck = new SendCheck(context, _table, _outcomes, policy);
        Inherited = new InheritedClaims(context, due.Waiting, _table, Deposed, _outcomes);
    }

    public DeposedClaims Deposed { get; }

    public InheritedClaims Inherited { get; }

    public int TimerCount => _table.TimerCount;

    public MonoMs NextDeadline => MonoMs.Min(_table.NextDeadline, Deposed.NextDeadline);

    private TriggerOptions Options => _context.Options;

    /// <summary>Proposes a claim for an admitted job. From now on, it counts towards the claim limits.</summary>
    public void Propose(int id, Route route, bool isOvertaking)
    {
        ref var job = ref _due.Waiting[id];
        var group = job.Group;
        var dueJob = new DueJob(job.Key, job.Version, job.Due, route.Key, job.Mode, job.ExpiresAt, job.AttemptCount)
        {
            Bytes = job.Bytes,
            IsInLane = job.IsInLane,
        };
        var isScout = job.Queue.Choice.Begin(job, isOvertaking, _context.Now);
        var claim = new ClaimRecord
        {
            Group = group,
            Key = job.Key,
            Version = job.Version,
            Attempt = job.AttemptCount + 1,
            Mode = job.Mode == DeliveryMode.RouteDefault ? route.Mode : job.Mode,
            Due = job.Due,
            OpenedAt = _policy.OpenedAt(route.Key, job.Due, group.Clock.Now),
            ExpiresAt = job.ExpiresAt,
            Bytes = job.Bytes,
            Route = route,
            Queue = job.Queue,
            Window = job.Queue.Window,
            Probe = job.Queue.Window.Begin(isOvertaking, _context.Now),
            IsOvertaking = isOvertaking,
            IsOfFailingLane = job.IsOfFailingLane,
            IsScout = isScout,
            Stage = ClaimStage.Proposed,
            Supersedes = job.Supersedes,
            SendDeadline = _context.Now + Options.SendWithinMs,
            Unclaimed = new UnclaimedJob(dueJob, job.InBacklog, IsConfirmed: false),
        };
        _due.Waiting.Remove(id);
        _table.TakeSlots(claim);
        group.Add(claim);
        if (route.IsPull)
        {
            claim.Queue.Grants[0].Spend(claim);
        }

        _context.Counters.ClaimsProposed++;
        _buffer.Post(group, CommandOf(claim, group.Clock.Now), claim);
    }

    public void OnClaimed(LedGroup group, in JobEffect effect)
    {
        if (group.TryFindProposed(effect.Key, effect.Version, out var claim) && claim.Attempt == effect.Attempt)
        {
            Commit(claim, effect);
        }
        else
        {
            ReleaseOrphan(group, effect);
        }
    }

    public void OnRefused(LedGroup group, in JobEffect effect)
    {
        _context.Counters.ClaimsRefused++;
        if (effect.Code == ErrorCode.Overloaded)
        {
            // The vnode has no room for any claim. While its claims wait, its due jobs count as late.
            _due.DelayClaims(group);
        }

        if (group.TryFindProposed(effect.Key, effect.Version, out var claim))
        {
            _table.Settle(claim);
            WaitAgain(claim, isStillWaiting: effect.Code == ErrorCode.Overloaded);
        }
    }

    public void OnProposalFailed(LedGroup group, long proposalId)
    {
        _due.DelayClaims(group);
        var failed = group.Claims.FindAll(claim => claim.ProposalId == proposalId);
        foreach (var claim in failed)
        {
            if (claim.Stage == ClaimStage.Proposed)
            {
                _table.Settle(claim);
                WaitAgain(claim, isStillWaiting: true);
            }
            else if (claim.Stage == ClaimStage.Resolving)
            {
                claim.Stage = ClaimStage.Ended;
                _table.SetTimer(claim, _context.Now + Options.ProposeAgainMs);
            }
        }
    }

    /// <summary>If a job is cancelled or replaced while its claim is proposed, the refusal of that claim must not
    /// restore the job.</summary>
    public static void OnDisarmed(LedGroup group, in JobEffect effect)
    {
        if (group.TryFindProposed(effect.Key, effect.Version, out var claim))
        {
            claim.Unclaimed = null;
        }
    }

    public void OnStopped(LedGroup group, in JobEffect effect)
    {
        if (!group.ClaimsByNumber.TryGetValue(effect.Claim, out var claim))
        {
            return;
        }

        claim.IsStopped = true;
        if (claim.Stage == ClaimStage.Ready)
        {
            _outcomes.Release(claim);
        }
        else if (claim is { Stage: ClaimStage.Inherited, AwaitsRepeat: true })
        {
            // The request may still be open on the old leader, so the claim continues to wait for its report.
            Inherited.Decide(claim);
        }
    }

    public SendAnswer BeginSend(ClaimRecord claim, bool isStillLeader) => _sendCheck.BeginSend(claim, isStillLeader);

    /// <inheritdoc cref="SendCheck.ExtendTimeout"/>
    public int ExtendTimeout(ClaimRecord claim) => _sendCheck.ExtendTimeout(claim);

    /// <summary>Forgets a claim whose job is on its way to a worker. From now on, only its lease is tracked.</summary>
    public void OnHandedOver(ClaimRecord claim)
    {
        claim.Stage = ClaimStage.Ended;
        _table.Settle(claim);
    }

    public void OnAttemptEnded(ClaimRecord claim, in AttemptResult result)
    {
        // Until BeginSend allows the write, the sender can only report that it has sent nothing.
        if (claim.IsSending || (claim.Stage == ClaimStage.Ready && result.WroteNothing))
        {
            _outcomes.EndAttempt(claim, result);
        }
    }

    public void OnResponseClosed(GroupId groupId, CommandNumber claim) => _outcomes.OnResponseClosed(groupId, claim);

    public void OnSettled(LedGroup group, in JobEffect effect)
    {
        group.HasDoneSinceFloor = true;
        if (group.FindClaim(effect.Claim) is { } claim)
        {
            RemoveSettled(claim, effect.State);
        }

        _due.Waiting.RemoveSuperseding(group, effect.Key, effect.Claim);
    }

    /// <summary>Releases unsent claims and forwards known outcomes. Open attempts continue. Claims that were only
    /// proposed are released if they are committed.</summary>
    public void OnLeadingEnded(LedGroup group)
    {
        group.Posted.Clear();
        Deposed.OnLeadingEnded(group);
        foreach (var claim in group.Claims)
        {
            switch (claim.Stage)
            {
                case ClaimStage.Inherited or ClaimStage.Proposed:
                    _table.FreeSlots(claim);
                    break;
                case ClaimStage.Ready:
                    _outcomes.Release(claim);
                    break;
                case ClaimStage.Sending or ClaimStage.Overdue:
                    Deposed.Add(claim);
                    break;
                case ClaimStage.Ended or ClaimStage.Resolving:
                    _outcomes.Resolve(claim, claim.Outcome!);
                    break;
                default:
                    Invariant.Fail("a settled claim is in no group");
                    break;
            }

            if (!claim.IsSending)
            {
                claim.TimerAt = default;
            }
        }
    }

    public void RunTimers()
    {
        _table.NoteLongClaims();
        while (_table.TakeExpired() is { } claim)
        {
            OnTimer(claim);
        }
    }

    /// <summary>Removes a settled claim from its group.</summary>
    /// <remarks>If the leadership has moved away and back, the leader in between may have given up on the attempt
    /// without knowing its response. An open request then keeps its slots, and its real outcome is forwarded.</remarks>
    private void RemoveSettled(ClaimRecord claim, JobState state)
    {
        if (claim.IsSending)
        {
            claim.Group.Remove(claim);
            Deposed.Add(claim);
            return;
        }

        _table.Settle(claim);
        if (state == JobState.Unknown && claim.CanCorrectUnknown)
        {
            Deposed.ForwardOutcome(claim, claim.Outcome!);
        }
    }

    private void OnTimer(ClaimRecord claim)
    {
        switch (claim.Stage)
        {
            case ClaimStage.Inherited:
                Inherited.OnTimer(claim);
                break;
            case ClaimStage.Ready:
                _outcomes.EndAttempt(claim, AttemptResult.NotConnected(Options.ConnectWithinMs));
                break;
            case ClaimStage.Sending:
                // If the process was paused, the sender's report may be queued after this timer. Ending the attempt now
                // would repeat a job that was delivered.
                claim.Stage = ClaimStage.Overdue;
                _table.SetTimer(claim, _context.Now + (Options.AttemptGraceMs / 2));
                break;
            case ClaimStage.Overdue:
                _outcomes.EndAttempt(claim, AttemptResult.Lost(AttemptError.Timeout, claim.Route!.TimeoutMs));
                break;
            case ClaimStage.Ended:
                _buffer.Post(claim.Group, claim.Outcome!, claim);
                break;
            case ClaimStage.Proposed or ClaimStage.Resolving:
                break;
            default:
                Invariant.Fail("a settled claim has no timer");
                break;
        }
    }

    private ClaimJob CommandOf(ClaimRecord claim, UnixMs time) => new()
    {
        Time = time,
        Key = claim.Key,
        Version = claim.Version,
        Attempt = claim.Attempt,
        Route = claim.Route!.Key,
        RouteRevision = claim.Route.Revision,
        RouteCreated = claim.Route.Created,
        Mode = claim.Mode,
        TimeoutMs = claim.Route.TimeoutMs,
        AttemptsMax = claim.Route.AttemptsMax,
        RetryForMs = claim.Route.RetryForMs,
        Due = claim.Due,
        SendBy = time + Options.SendWithinMs,
        Supersedes = claim.Supersedes,
        LeaseMs = claim.LeaseMs,
        AwaitsReceipt = claim.AwaitsReceipt,
        OnDead = claim.Route.OnDead.IsEmpty ? null : new OnDeadTerms(claim.Route.OnDead, Options.VNodeCount),

        // Each claim needs terms, and adding them later would copy the command.
        Terms = _buffer.RetentionOf(claim.Key, time),
    };

    /// <summary>Passes a committed claim to the sender. A claim for a worker waits in its grant instead.</summary>
    private void Commit(ClaimRecord claim, in JobEffect effect)
    {
        if (claim.Group.ClaimsByNumber.TryGetValue(claim.Supersedes, out var inherited))
        {
            _table.Settle(inherited);
        }

        _table.OnCommitted(claim);
        claim.Number = effect.Claim;
        claim.TriggerTime = effect.TriggerTime;
        claim.Salt = effect.Salt;
        claim.FailedCount = effect.FailedCount;
        claim.LapseCount = effect.LapseCount;
        claim.TriedAt = effect.TriedAt;
        claim.TriedSince = effect.TriedSince;
        claim.Content = effect.Content!;
        claim.IsInLane = claim.Content.Lane.IsSet;
        claim.Group.ClaimsByNumber.Add(claim.Number, claim);
        _table.SetTimer(claim, _context.Now + Options.ConnectWithinMs);

        // A longer wait means that the clocks were set back. The last check then decides.
        var waitMs = Math.Clamp(claim.Due - claim.Group.Clock.Now, 0, Options.ClaimLeadMs);
        if (claim.Route!.IsPull)
        {
            claim.HandOverAt = _context.Now + waitMs;
            return;
        }

        _table.CountAsLongFrom(claim, _context.Now + waitMs + Options.QuickMs);
        _buffer.Send(new ReadySend(claim.Group.Id, claim.Number, claim.Due, _context.Now + waitMs));
    }

    /// <summary>Releases a committed claim that this node does not expect, and therefore has not sent.</summary>
    private void ReleaseOrphan(LedGroup group, in JobEffect effect)
    {
        var claim = new ClaimRecord
        {
            Group = group,
            Key = effect.Key,
            Version = effect.Version,
            Attempt = effect.Attempt,
            Mode = effect.Mode,
            Due = effect.Due,
            Bytes = effect.Bytes,
            Stage = ClaimStage.Ready,
            Number = effect.Claim,
        };
        group.Add(claim);
        _outcomes.Release(claim);
    }

    /// <summary>Returns the job of a failed claim to the waiting jobs. If the claim was to supersede an inherited
    /// one, restarts the timer of the inherited claim instead.</summary>
    private void WaitAgain(ClaimRecord claim, bool isStillWaiting)
    {
        if (claim.Group.ClaimsByNumber.TryGetValue(claim.Supersedes, out var inherited))
        {
            inherited.AwaitsRepeat = false;
            _table.SetTimer(inherited, _context.Now + Options.ProposeAgainMs);
        }
        else if (claim.Unclaimed is { } job)
        {
            _due.Return(claim.Group, job with { IsConfirmed = job.IsConfirmed || isStillWaiting });
        }
    }
}
