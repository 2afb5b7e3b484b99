namespace TimeMachine.Core.Triggering.Claims;

/// <summary>The last check before a request is written to its socket.</summary>
/// <remarks>A committed claim is not enough. Connecting can take seconds, and the process may pause at any time.
/// Meanwhile a client may cancel the job or change the route, the route may close, a clock may be set back, or
/// another node may become the leader. So the sender connects first and runs this check afterwards.</remarks>
internal sealed class SendCheck(TriggerContext context, ClaimTable table, Outcomes outcomes)
{
    private const int WriteRetryMs = 4;
    private const int LeaderRetryMs = 10;

    private TriggerOptions Options => context.Options;

    public SendAnswer BeginSend(ClaimRecord claim, bool isStillLeader)
    {
        if (!MayStillSend(claim))
        {
            outcomes.Release(claim);
            return SendAnswer.No;
        }

        if (!isStillLeader || !context.Gate.IsConfirmed(context.Now))
        {
            // The leadership or the route table is not confirmed at the moment. Releasing the claim would only cause
            // another claim, and add load to a log that is already slow.
            return AskAgain(LeaderRetryMs);
        }

        if (!IsDueReached(claim, out var time, out var waitMs))
        {
            return AskAgain(waitMs);
        }

        if (!claim.Queue!.IsOpenAt(time))
        {
            outcomes.Release(claim);
            return SendAnswer.No;
        }

        if (MayHaveClosed(claim, time))
        {
            // After a release, the job would be claimed again until the group's time reaches the closing.
            return AskAgain(ClockView.RetryMs);
        }

        if (!context.Gate.TryTakeWriteSlot(claim.Route!, context.Now))
        {
            return AskAgain(WriteRetryMs);
        }

        Begin(claim, time);
        return SendAnswer.Write;
    }

    private SendAnswer AskAgain(long delayMs) => new(SendDecision.Wait, context.Now + Math.Max(1, delayMs));

    private bool MayStillSend(ClaimRecord claim)
    {
        var isInTime = context.Now < claim.SendDeadline;
        var isRouteSame = context.Routes.TryGet(claim.Route!.Key, out var route)
            && route.Revision == claim.Route.Revision;
        return !claim.IsStopped && isInTime && isRouteSame && claim.Window!.MayWrite(claim.Probe, context.Now);
    }

    /// <summary>Reads the voters' clocks again: they may have been set back since the claim was made.</summary>
    private bool IsDueReached(ClaimRecord claim, out UnixMs time, out long waitMs)
    {
        waitMs = ClockView.RetryMs;
        if (!context.Clock.TryNow(claim.Group.Clock.Voters, context.Now, out time))
        {
            return false;
        }

        waitMs = claim.Due - time;
        return time >= claim.Due;
    }

    /// <summary>Slow links make the group's time lag, so this node's own clock may see a closing first.</summary>
    private bool MayHaveClosed(ClaimRecord claim, UnixMs time) => claim.Route!.HasHours
        && context.Clock.Own(context.Now) is var own && own > time && !claim.Queue!.IsOpenAt(own);

    private void Begin(ClaimRecord claim, UnixMs time)
    {
        claim.Stage = ClaimStage.Sending;
        claim.SentAt = time;
        context.Counters.SendsBegun++;
        table.SetTimer(claim, context.Now + claim.Route!.TimeoutMs + (Options.AttemptGraceMs / 2));
    }
}
