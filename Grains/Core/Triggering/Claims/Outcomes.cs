using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Triggering.Claims;

/// <summary>Turns the result of an attempt into an outcome for the log, and updates the route's send window.</summary>
internal sealed class Outcomes(
    TriggerContext context, TurnBuffer buffer, RouteQueues queues, ClaimTable table, DeposedClaims deposed)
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
        var kind = Judge(claim, result, isOfJob);
        var dueNow = context.Clock.TryNow(claim.Group.Clock.Voters, context.Now, out var time)
            ? time
            : claim.Group.Clock.Now;
        var hasHistory = buffer.Level >= FeatureLevel.History
            && (kind != OutcomeKind.Complete || context.Routes.KeepsDelivered(claim.Route!));
        var due = kind is OutcomeKind.Retry or OutcomeKind.Postpone ? dueNow + DelayMs(claim, kind, result) : default;
        var outcome = claim.OutcomeOf(kind) with
        {
            HttpStatus = result.HttpStatus,
            Error = result.Error,
            DurationMs = Math.Max(0, result.DurationMs),
            WroteNothing = result.WroteNothing,
            KeepsDelivered = hasHistory && kind == OutcomeKind.Complete,
            Message = hasHistory ? result.Message : null,
            TraceId = hasHistory ? result.TraceId : 0,
            Due = Backoff.CutAtExpiry(due, dueNow, claim.ExpiresAt, Options),
            OpenedAt = claim.OpenedAt,
            ClosedMs = kind == OutcomeKind.Complete ? 0 : ClosedMsOf(claim),
        };
        Resolve(claim, outcome);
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

    /// <summary>Returns how long the route of an inherited claim was closed since the job's first attempt.</summary>
    public long ClosedMsOf(in ClaimView claim, UnixMs time) =>
        queues.Find(claim.Route)?.Hours?.ClosedMsBetween(claim.TriedSince, time) ?? 0;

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

    /// <summary>An at-least-once job is retried until the recipient accepts it or rejects it permanently, or until it
    /// reaches its limit of age or attempts. An at-most-once job is retried only if it is certain that no byte was
    /// sent.</summary>
    private static OutcomeKind Judge(ClaimRecord claim, in AttemptResult result, bool isOfJob)
    {
        if (result.Verdict == AttemptVerdict.Done)
        {
            return OutcomeKind.Complete;
        }

        if (claim.Mode == DeliveryMode.AtMostOnce && !result.WroteNothing)
        {
            return result.Verdict == AttemptVerdict.Unknown ? OutcomeKind.Unknown : OutcomeKind.Dead;
        }

        if (result.Verdict == AttemptVerdict.Never)
        {
            return OutcomeKind.Dead;
        }

        return isOfJob ? OutcomeKind.Retry : OutcomeKind.Postpone;
    }

    /// <summary>The closed time matters only once the job is as old as its route's time for retries.</summary>
    private static long ClosedMsOf(ClaimRecord claim)
    {
        var time = claim.Group.Clock.Now;
        var isOld = time - claim.TriedSince >= claim.Route!.RetryForMs;
        return isOld && claim.Queue!.Hours is { } hours ? hours.ClosedMsBetween(claim.TriedSince, time) : 0;
    }

    /// <summary>A failed job waits for its backoff. A job of a held route waits until the route's next probe.</summary>
    /// <remarks>A job that fails during a hold may still be at fault. Its backoff lets other jobs go first.</remarks>
    private long DelayMs(ClaimRecord claim, OutcomeKind kind, in AttemptResult result)
    {
        var askedMs = (int)Math.Clamp(result.RetryAfterMs, 0, Options.RetryAfterMaxMs);
        if (kind == OutcomeKind.Retry)
        {
            return Backoff.DelayMs(claim.Route!, claim.FailedCount + 1, askedMs, ref context.Draws);
        }

        var leastMs = result.Verdict == AttemptVerdict.HoldRoute
            ? askedMs
            : Backoff.DelayMs(claim.Route!, claim.Attempt, askedMs, ref context.Draws);
        return Math.Max(leastMs, Math.Max(claim.Window!.HeldForMs(context.Now), Options.HoldMinMs));
    }

    /// <summary>Updates the route's send window.</summary>
    /// <returns>Whether a failure counts against the job: it was sent, and the route is not held.</returns>
    private bool NoteResult(ClaimRecord claim, in AttemptResult result)
    {
        var (queue, window) = (claim.Queue!, claim.Window!);
        if (!result.WroteNothing && !result.IsResponseOpen && result.Verdict != AttemptVerdict.Unknown)
        {
            NoteResponse(claim);
        }

        queues.Unblock(queue);
        if (result.Verdict is AttemptVerdict.Done)
        {
            window.NoteDuration(result.DurationMs, claim.Route!.TimeoutMs, context.Now);

            // Responses often arrive together, before waiting jobs have filled the room that the first one adds.
            var waitingCount = Math.Min(queue.Jobs.Count, queue.ClaimCount - 1);
            window.OnAccepted(claim.Probe, queue.ClaimCount + waitingCount, context.Now);
            window.NoteAccepted(claim.SentAt);
        }
        else
        {
            (queue.LastError, queue.LastStatus) = (result.Error, result.HttpStatus);
        }

        if (result.Verdict is AttemptVerdict.Done or AttemptVerdict.Never)
        {
            return true;
        }

        if (result.Verdict != AttemptVerdict.HoldRoute && !result.WroteNothing)
        {
            window.OnFailed(claim.Key, claim.Probe, result.HttpStatus > 0, context.Now);
            return !window.IsHeld;
        }

        // A refusal counts against the job only if the recipient has accepted another job since this job's
        // previous attempt.
        var isRepeated = !result.WroteNothing && !window.IsHeld && claim.Attempt > 1
            && claim.TriedAt <= window.AcceptedSentAt;
        var askedMs = Math.Min(result.RetryAfterMs, Options.RetryAfterMaxMs);
        window.OnHeld(claim.Probe, askedMs, isRepeated, context.Now);
        return isRepeated && askedMs == 0;
    }

    private void NoteResponse(ClaimRecord claim)
    {
        claim.HasResponse = true;
        claim.Queue!.Standing.OnResponse(claim.Queue.ClaimCount, context.Now);
    }
}
