using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <content>Outcomes: what an attempt's end means, and how it is made known to whoever leads.</content>
public sealed partial class TriggerEngine
{
    private readonly Dictionary<(GroupId Group, CommandNumber Claim), ClaimRecord> _responding = [];
    private readonly Dictionary<(GroupId Group, CommandNumber Claim), ClaimRecord> _deposed = [];
    private readonly List<Forward> _forwards = [];

    /// <summary>An attempt ended. Reports of attempts that are over already are ignored.</summary>
    /// <param name="groupId">The group.</param>
    /// <param name="claim">The claim.</param>
    /// <param name="result">How it ended.</param>
    /// <param name="now">The present.</param>
    public void OnAttemptEnded(GroupId groupId, CommandNumber claim, in AttemptResult result, MonoMs now)
    {
        Take(now);
        if (TryFindClaim(groupId, claim, out var record) && IsUnderWay(record, result))
        {
            EndAttempt(record, result);
        }
    }

    /// <summary>The response of an attempt has ended, or its connection was closed: its slots are free. Reported after
    /// an <see cref="AttemptResult.IsResponseOpen"/> result, once.</summary>
    public void OnAttemptClosed(GroupId groupId, CommandNumber claim, MonoMs now)
    {
        Take(now);
        if (_responding.Remove((groupId, claim), out var record))
        {
            record.IsResponseOpen = false;
            NoteSpeed(record);
            FreeGate(record);
            FreeSlot(record);
        }
    }

    private bool TryFindClaim(GroupId groupId, CommandNumber claim, out ClaimRecord record)
    {
        if (_deposed.TryGetValue((groupId, claim), out record!))
        {
            return true;
        }

        return _led.TryGetValue(groupId, out var group) && group.ClaimsByNumber.TryGetValue(claim, out record!);
    }

    /// <summary>Before the write, an attempt can only end by not getting a connection.</summary>
    private static bool IsUnderWay(ClaimRecord claim, in AttemptResult result) =>
        claim.Stage == ClaimStage.Sending || (claim.Stage == ClaimStage.Ready && result.WroteNothing);

    private void EndAttempt(ClaimRecord claim, in AttemptResult result)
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
        var dueNow = _clock.TryNow(claim.Group.Clock.Voters, _now, out var time) ? time : claim.Group.Clock.Now;
        var outcome = OutcomeOf(claim, kind) with
        {
            HttpStatus = result.HttpStatus,
            Error = result.Error,
            DurationMs = Math.Max(0, result.DurationMs),
            Flag = result.WroteNothing,
            Due = kind is OutcomeKind.Retry or OutcomeKind.Postpone ? dueNow + DelayMs(claim, kind, result) : default,
        };
        Resolve(claim, outcome);
    }

    /// <summary>
    /// The sender should have reported by now. If the process stood still, its report waits in line behind this timer,
    /// and a second send of what was answered well would have no cause: so it gets the rest of the grace.
    /// </summary>
    private void OnNoReport(ClaimRecord claim)
    {
        if (claim.IsOverdue)
        {
            EndAttempt(claim, AttemptResult.Lost(AttemptError.Timeout, claim.Route!.TimeoutMs));
            return;
        }

        claim.IsOverdue = true;
        SetClaimTimer(claim, _now + (_options.AttemptGraceMs / 2));
    }

    /// <summary>
    /// At least once: what the recipient did not accept is tried again, until it is refused for good. The state machine
    /// ends the job by its age or its attempts. At most once: only what provably wrote nothing is tried again.
    /// </summary>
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

    /// <summary>
    /// A job that failed waits for its own backoff. One that only found out that its route is held waits until the next
    /// probe, which another job makes if there is one.
    /// </summary>
    private long DelayMs(ClaimRecord claim, OutcomeKind kind, in AttemptResult result)
    {
        var askedMs = (int)Math.Clamp(result.RetryAfterMs, 0, _options.RetryAfterMaxMs);
        return kind == OutcomeKind.Retry
            ? Backoff.DelayMs(claim.Route!, claim.FailedCount + 1, askedMs, ref _draws)
            : Math.Max(askedMs, Math.Max(claim.Window!.HeldForMs(_now), _options.HoldMinMs));
    }

    /// <summary>Tells the route's window what its recipient did.</summary>
    /// <returns>Whether a failure is the job's own: the recipient was reached, and accepts other jobs.</returns>
    private bool NoteResult(ClaimRecord claim, in AttemptResult result)
    {
        var (queue, window) = (claim.Queue!, claim.Window!);
        if (!result.WroteNothing && !result.IsResponseOpen && result.Verdict != AttemptVerdict.Unknown)
        {
            NoteSpeed(claim);
        }

        Wake(queue);
        if (result.Verdict is AttemptVerdict.Done)
        {
            window.NoteDuration(result.DurationMs, claim.Route!.TimeoutMs, _now);

            // Responses often arrive together, before waiting jobs have filled the room that the first one adds.
            var waitingCount = Math.Min(queue.Jobs.Count, queue.ClaimCount - 1);
            window.OnAccepted(claim.Probe, queue.ClaimCount + waitingCount, _now);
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
            window.OnFailed(claim.Key, claim.Probe, result.HttpStatus > 0, _now);
            return true;
        }

        // Only a recipient that accepted another job since it refused this one can mean the job.
        var isRepeated = !result.WroteNothing && !window.IsHeld && claim.Attempt > 1
            && claim.TriedAt <= window.AcceptedSentAt;
        var askedMs = Math.Min(result.RetryAfterMs, _options.RetryAfterMaxMs);
        window.OnHeld(claim.Probe, askedMs, isRepeated, _now);
        return isRepeated && askedMs == 0;
    }

    /// <summary>A recipient responded to the end: its route is quick, unless another claim is held for long.</summary>
    private void NoteSpeed(ClaimRecord claim)
    {
        if (claim.Queue!.LongCount == 0)
        {
            _shares.SetSlow(claim.Queue, isSlow: false);
        }
    }

    /// <summary>The outcome is kept until it is applied; if the group is led elsewhere, it goes there.</summary>
    private void Resolve(ClaimRecord claim, JobCommand outcome)
    {
        FreeGate(claim);
        claim.Outcome = outcome;
        claim.Stage = ClaimStage.Ended;
        claim.TimerAt = default;
        if (claim.Group.IsOver)
        {
            _deposed.Remove((claim.Group.Id, claim.Number));
            FreeSlot(claim);
            _forwards.Add(new Forward(claim.Group.Id, outcome, _now, _options.ForwardTries));
        }
        else
        {
            Post(claim.Group, outcome, claim);
        }
    }

    /// <summary>
    /// Leadership is over. What was never sent is released, what is known is forwarded, attempts under way go on here,
    /// and what was only proposed is the new leader's to judge.
    /// </summary>
    private void DropClaims(LedGroup group)
    {
        group.Outbox.Clear();
        _deposedAt = _tellAt = _now;
        foreach (var claim in group.Claims)
        {
            switch (claim.Stage)
            {
                case ClaimStage.Inherited or ClaimStage.Proposed:
                    FreeGate(claim);
                    FreeSlot(claim);
                    break;
                case ClaimStage.Ready:
                    Release(claim);
                    break;
                case ClaimStage.Sending:
                    _deposed.Add((group.Id, claim.Number), claim);
                    break;
                case ClaimStage.Ended or ClaimStage.Resolving:
                    Resolve(claim, claim.Outcome!);
                    break;
                default:
                    Invariant.Fail("unknown stage");
                    break;
            }

            claim.TimerAt = claim.Stage == ClaimStage.Sending ? claim.TimerAt : default;
        }
    }

    /// <summary>Hands outcomes to wherever the group is led; a few times, since the message may be lost.</summary>
    private void SendForwards(TriggerOutput output)
    {
        for (var i = 0; i < _forwards.Count; i++)
        {
            var forward = _forwards[i];
            if (_now < forward.NextAt)
            {
                continue;
            }

            _batch.Clear();
            _batch.TryAdd(WithRetention(forward.Outcome));
            output.Forwards.Add(new ForwardedOutcome(forward.Group, _batch.Payload.ToArray()));
            _forwards[i] = forward with
            {
                NextAt = _now + _options.ForwardEveryMs,
                TriesLeft = forward.TriesLeft - 1,
            };
        }

        _forwards.RemoveAll(static forward => forward.TriesLeft == 0);
    }

    private MonoMs NextForward()
    {
        var next = new MonoMs(long.MaxValue);
        foreach (var forward in _forwards)
        {
            next = Earlier(next, forward.NextAt);
        }

        return next;
    }

    private sealed record Forward(GroupId Group, JobCommand Outcome, MonoMs NextAt, int TriesLeft);
}
