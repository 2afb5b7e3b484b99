using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Triggering.Claims;

/// <summary>Turns the result of an attempt into an outcome for the log, and updates the route's send window.</summary>
internal sealed class Outcomes(
    TriggerContext context, TurnBuffer buffer, ClaimTable table, DeposedClaims deposed, AttemptPolicy policy)
{
    /// <summary>The claims whose responses are still arriving.</summary>
    private readonly Dictionary<(GroupId Group, CommandNumber Claim), ClaimRecord> _responding = [];

    private TriggerOptions Options => context.Options;

    public void EndAttempt(ClaimRecord claim, in AttemptResult result)
    {
        if (result.Verdict == AttemptVerdict.NotSent)
        {
            Release(claim);
            return;
        }

        if (result.IsResponseOpen)
        {
            claim.IsResponseOpen = true;
            _responding.Add((claim.Group.Id, claim.Number), claim);
        }

        var isOfJob = NoteResult(claim, result);
        var kind = AttemptPolicy.Judge(claim.Mode, result.Verdict, hasBegun: !result.WroteNothing, isOfJob);
        var hasHistory = kind != OutcomeKind.Complete || policy.KeepsDelivered(claim.Route!.Key);
        var outcome = claim.OutcomeOf(kind) with
        {
            Time = claim.Group.IsOver ? DueNowOf(claim) : claim.Group.Clock.Now,
            HttpStatus = result.HttpStatus,
            Error = result.Error,
            DurationMs = Math.Max(0, result.DurationMs),
            WroteNothing = result.WroteNothing,
            KeepsDelivered = hasHistory && kind == OutcomeKind.Complete,
            Message = hasHistory ? result.Message : null,
            TraceId = result.TraceId,
            OpenedAt = claim.OpenedAt,
        };
        Resolve(claim, policy.WithRetry(outcome, claim.Terms, DueNowOf(claim) + DelayMs(claim, kind, result)));
    }

    public void OnResponseClosed(GroupId groupId, CommandNumber claim)
    {
        if (_responding.Remove((groupId, claim), out var record))
        {
            record.IsResponseOpen = false;
            NoteResponse(record);
            table.FreeSlots(record);
        }
    }

    /// <summary>Ends a claim that sent nothing. The job then waits as it did before.</summary>
    public void Release(ClaimRecord claim)
    {
        context.Counters.SendsReleased++;
        Resolve(claim, claim.OutcomeOf(OutcomeKind.Release));
    }

    /// <summary>Ends an inherited claim without a failure, so that its job can expire or get a new due time.</summary>
    public void PostponeInherited(ClaimRecord claim)
    {
        // The claim's time for retries is not known here, so the closed time is always computed.
        var view = claim.Inherited;
        var terms = new AttemptTerms(view.Route, view.FailedCount, view.TriedSince, GiveUpAt: default, view.ExpiresAt);
        var outcome = claim.OutcomeOf(OutcomeKind.Postpone) with { Error = AttemptError.LeaderLost };
        Resolve(claim, policy.WithRetry(outcome, terms, outcome.Time));
    }

    /// <summary>Proposes an outcome or forwards it to the new leader. The claim keeps it until it is applied.</summary>
    public void Resolve(ClaimRecord claim, RecordOutcome outcome)
    {
        claim.Outcome = outcome;
        claim.Stage = ClaimStage.Ended;
        claim.TimerAt = default;

        // FreeGate rejects a claim that is still sending, so the stage changes first.
        table.FreeGate(claim);
        var hasLeftGroup = deposed.Find(claim.Group.Id, claim.Number) is not null;
        if (claim.Group.IsOver || hasLeftGroup)
        {
            table.FreeSlots(claim);
            deposed.ForwardOutcome(claim, outcome);
        }
        else
        {
            buffer.Post(claim.Group, outcome, claim);
        }
    }

    /// <summary>A group that this node no longer leads has an old reading of its clock.</summary>
    private UnixMs DueNowOf(ClaimRecord claim) =>
        context.Clock.TryNow(claim.Group.Clock.Voters, context.Now, out var time) ? time : claim.Group.Clock.Now;

    /// <summary>A failed job waits for its backoff. A job of a held route waits until the route's next probe. Unlike a
    /// worker's delay, Retry-After is only a minimum, as in HTTP.</summary>
    /// <remarks>A job that fails during a hold may still be at fault. Its backoff lets other jobs go first.</remarks>
    private long DelayMs(ClaimRecord claim, OutcomeKind kind, in AttemptResult result)
    {
        if (kind is not (OutcomeKind.Retry or OutcomeKind.Postpone))
        {
            return 0;
        }

        var askedMs = AskedMs(result);
        if (kind == OutcomeKind.Retry)
        {
            return Math.Max(askedMs, policy.DrawBackoffMs(claim.Route!.Key, claim.FailedCount + 1));
        }

        var isRefusal = result.Verdict == AttemptVerdict.HoldRoute;
        var backoffMs = isRefusal ? 0 : policy.DrawBackoffMs(claim.Route!.Key, claim.Attempt);

        // A longer hold may be due to other jobs, and may end early.
        var heldMs = Math.Min(claim.Window!.HeldForMs(context.Now), Options.HoldMaxMs);
        return Math.Max(Math.Max(askedMs, backoffMs), Math.Max(heldMs, Options.HoldMinMs));
    }

    private long AskedMs(in AttemptResult result) => Math.Clamp(result.RetryAfterMs, 0, Options.RetryAfterMaxMs);

    /// <summary>Updates the route's send window.</summary>
    /// <returns>Whether a failure counts against the job: it was sent, and the route is not held.</returns>
    private bool NoteResult(ClaimRecord claim, in AttemptResult result)
    {
        var queue = claim.Queue!;
        if (!result.WroteNothing && !result.IsResponseOpen && result.Verdict != AttemptVerdict.Unknown)
        {
            NoteResponse(claim);
        }

        table.Unblock(claim);
        if (result.Verdict == AttemptVerdict.Done)
        {
            NoteAccepted(claim, result);
            return true;
        }

        queue.LastError = result.Error;
        queue.LastStatus = result.HttpStatus;
        if (result.Verdict == AttemptVerdict.Never)
        {
            return true;
        }

        if (claim.IsInLane && !result.WroteNothing)
        {
            queue.FailingLanes.Add(claim.Key, context.Now);
        }

        var isRefusal = result.Verdict == AttemptVerdict.HoldRoute || result.WroteNothing;
        return isRefusal ? NoteRefusal(claim, result) : NoteFailure(claim);
    }

    private void NoteAccepted(ClaimRecord claim, in AttemptResult result)
    {
        var (queue, window) = (claim.Queue!, claim.Window!);
        window.NoteDuration(result.DurationMs, claim.Route!.TimeoutMs, claim.IsPassed, context.Now);

        // Responses often arrive together, before waiting jobs have filled the room that the first one adds.
        var waitingCount = Math.Clamp(queue.WindowCount - 1, 0, queue.Jobs.Count);
        if ((claim.IsOvertaking && queue.Jobs.HasUntried) || (claim.IsOfFailingLane && queue.Jobs.Count > 0))
        {
            // Failing jobs and lanes get only half of the window, so jobs wait although it is not full.
            waitingCount = window.Size;
        }

        window.OnAccepted(claim.Probe, queue.WindowCount + waitingCount, context.Now);
        window.NoteAccepted(claim.SentAt, claim.Group.Clock.Now);
        window.Lanes.OnAccepted(claim.Key, context.Now);
        window.Overtaking.OnAccepted(isOldest: !claim.IsOvertaking && (claim.Probe != 0 || !window.IsHeld));
        if (claim.IsInLane)
        {
            queue.FailingLanes.Remove(claim.Key, context.Now);
        }

        if (window.MayPass(context.Now))
        {
            PassHangingLanes(claim);
        }
    }

    /// <summary>Takes the requests that an accepted one has passed out of the window.</summary>
    private void PassHangingLanes(ClaimRecord accepted)
    {
        var queue = accepted.Queue!;
        var passedCount = 0;
        while (queue.LaneRequests.TakePassedBy(accepted, context.Now) is { } passed)
        {
            passedCount++;
            passed.Window!.End(passed.Probe, passed.IsOvertaking);
            queue.FailingLanes.Add(passed.Key, context.Now);
            if (accepted.IsScout)
            {
                // The window was full of them, so the oldest waiting jobs may hang too.
                accepted.Window!.Overtaking.OnFailed();
            }
        }

        if (accepted.IsScout || (passedCount > 0 && queue.Jobs.HasUntried))
        {
            accepted.Window!.OnLanesAtFault(passedCount);
        }
    }

    /// <summary>Notes a status that is about one job, a timeout or a broken connection.</summary>
    private bool NoteFailure(ClaimRecord claim)
    {
        var window = claim.Window!;
        window.Overtaking.OnFailed();
        if (claim is { Probe: SendWindow.OvertakingProbe, Mode: DeliveryMode.AtMostOnce })
        {
            window.Overtaking.OnCostlyProbe(context.Now);
        }

        // A job that fails again while others are accepted says nothing about the recipient.
        var isOwnFault = HasFailedBesideOthers(claim) && window.IsAccepting(context.Now);
        if (!isOwnFault && !TryExcuseLane(claim))
        {
            window.OnFailed(claim.Key, claim.Probe, askedMs: 0, context.Now);
        }

        return !window.IsHeld;
    }

    /// <summary>Notes that the recipient cannot be reached, or has asked for less load.</summary>
    private bool NoteRefusal(ClaimRecord claim, in AttemptResult result)
    {
        var window = claim.Window!;
        var isRepeated = !result.WroteNothing && HasFailedBesideOthers(claim);
        var askedMs = AskedMs(result);
        var isOfLane = !result.WroteNothing && claim.IsInLane;
        if (isOfLane)
        {
            NoteLaneRefusal(claim, askedMs);
        }
        else
        {
            window.OnRefused(claim.Probe, askedMs, isRepeated, context.Now);
        }

        if (isOfLane || (!result.WroteNothing && askedMs == 0))
        {
            window.Overtaking.OnFailed();
        }

        return isRepeated && askedMs == 0;
    }

    private void NoteLaneRefusal(ClaimRecord claim, long askedMs)
    {
        claim.Window!.Lanes.Delay(claim.Key, askedMs, context.Now);
        if (!TryExcuseLane(claim))
        {
            claim.Window.OnLaneRefused(LaneRow.KeyOf(claim.Key), claim.Probe, askedMs, context.Now);
        }
    }

    /// <summary>Returns whether a failure counts only for its lane. A job on its last attempt is lost if the
    /// recipient is down after all, so it needs proof.</summary>
    private bool TryExcuseLane(ClaimRecord claim) => claim.IsPassed
        || (claim.IsInLane && !IsLastAttempt(claim) && claim.Window!.TryExcuseLane(claim.IsOfFailingLane, context.Now));

    private static bool IsLastAttempt(ClaimRecord claim) =>
        claim.Mode == DeliveryMode.AtMostOnce || claim.FailedCount + 1 >= claim.Route!.AttemptsMax;

    /// <summary>Returns whether the recipient has accepted another job since this job's previous attempt, and the route
    /// is not held.</summary>
    private static bool HasFailedBesideOthers(ClaimRecord claim) =>
        !claim.Window!.IsHeld && claim.Attempt > 1 && claim.TriedAt <= claim.Window.AcceptedSentAt;

    private void NoteResponse(ClaimRecord claim)
    {
        claim.HasResponse = true;
        claim.Queue!.Standing.OnResponse(claim.Queue.ClaimCount, context.Now);
    }
}
