using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Triggering;

/// <summary>Decides whether a claimed attempt may begin, and how it ends. Webhooks and pulls only report what has
/// happened: <see cref="Claims.Outcomes"/> for a request, and the node's leases for a worker.</summary>
/// <remarks>It reads each route as it is now, because a lease can outlast both a revision and a leader.</remarks>
internal sealed class AttemptPolicy(TriggerContext context, RouteHours hours)
{
    /// <summary>Returns whether an attempt that is due at <paramref name="due"/> may begin at a group's
    /// <paramref name="time"/>.</summary>
    public AttemptStart CheckStart(RouteKey route, UnixMs due, UnixMs time, MonoMs now)
    {
        if (time < due)
        {
            return AttemptStart.Early;
        }

        if (hours.Of(route) is not { } opening)
        {
            return AttemptStart.Allowed;
        }

        if (!opening.At(time).IsOpen)
        {
            return AttemptStart.Closed;
        }

        var own = context.Clock.Own(now);
        return own > time && !opening.At(own).IsOpen ? AttemptStart.Closing : AttemptStart.Allowed;
    }

    /// <summary>Returns whether a route has closed while a leader's job was on its way through this node. Only the
    /// group's time counts: a wrong clock or a missing zone must not stop the jobs of healthy leaders.</summary>
    public bool HasClosedInTransit(RouteKey route, UnixMs time) =>
        hours.Of(route) is { IsZoneKnown: true } opening && !opening.At(time).IsOpen;

    /// <summary>Returns when a route has opened, if a job that is claimed at a time was due before that; otherwise 0.
    /// </summary>
    public UnixMs OpenedAt(RouteKey route, UnixMs due, UnixMs claimedAt) =>
        hours.Of(route)?.OpeningAfter(due, claimedAt) ?? default;

    /// <summary>Returns the outcome of an attempt. An at-least-once job is retried until it is accepted or rejected
    /// permanently, or until it reaches its limit of age or attempts. An at-most-once job is retried only if it is
    /// certain that the attempt has not begun.</summary>
    /// <param name="mode">The mode of the claim.</param>
    /// <param name="verdict">What the recipient or worker has reported.</param>
    /// <param name="hasBegun">Whether a recipient or handler may have seen the job.</param>
    /// <param name="isOfJob">Whether a failure counts towards the job's attempts.</param>
    public static OutcomeKind Judge(DeliveryMode mode, AttemptVerdict verdict, bool hasBegun, bool isOfJob)
    {
        if (verdict == AttemptVerdict.Done)
        {
            return OutcomeKind.Complete;
        }

        if (mode == DeliveryMode.AtMostOnce && hasBegun)
        {
            return verdict == AttemptVerdict.Unknown ? OutcomeKind.Unknown : OutcomeKind.Dead;
        }

        if (verdict == AttemptVerdict.Never)
        {
            return OutcomeKind.Dead;
        }

        return isOfJob ? OutcomeKind.Retry : OutcomeKind.Postpone;
    }

    /// <summary>Draws the backoff after a failure, in ms. <paramref name="failedCount"/> includes that failure. A job
    /// whose route is gone has no backoff, so that it ends at once.</summary>
    public long DrawBackoffMs(RouteKey key, int failedCount) =>
        context.Routes.TryGet(key, out var route) ? Backoff.DrawMs(route, failedCount, ref context.Draws) : 0;

    /// <summary>If an outcome lets its job be tried again, adds the time of that attempt and the route's closed time.
    /// </summary>
    /// <param name="outcome">The command, with its kind of outcome.</param>
    /// <param name="terms">The job.</param>
    /// <param name="due">The earliest time of the next attempt.</param>
    public T WithRetry<T>(T outcome, in AttemptTerms terms, UnixMs due)
        where T : RecordOutcome
    {
        if (outcome.Outcome is not (OutcomeKind.Retry or OutcomeKind.Postpone))
        {
            return outcome;
        }

        return outcome with
        {
            Due = CutAtExpiry(due, outcome.Time, terms.ExpiresAt),
            ClosedMs = ClosedMsOf(terms, outcome.Time),
        };
    }

    /// <summary>Returns whether a delivered job keeps its meta and attempts.</summary>
    public bool KeepsDelivered(RouteKey key) =>
        context.Routes.TryGet(key, out var route) && context.Routes.KeepsDelivered(route);

    /// <summary>A job that expires before its retry waits only until no claim is possible. So it expires on time, and
    /// does not delay its schedule.</summary>
    private UnixMs CutAtExpiry(UnixMs due, UnixMs time, UnixMs expiresAt)
    {
        var end = time + Math.Max(0, expiresAt + context.Options.ClaimLeadMs + 1 - time);
        return expiresAt != default && end < due ? end : due;
    }

    /// <summary>The closed time matters only once the job is as old as its time for retries.</summary>
    private long ClosedMsOf(in AttemptTerms terms, UnixMs time) =>
        time >= terms.GiveUpAt && hours.Of(terms.Route) is { } opening
            ? opening.ClosedMsBetween(terms.TriedSince, time)
            : 0;
}
