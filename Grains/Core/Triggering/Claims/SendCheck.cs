namespace TimeMachine.Core.Triggering.Claims;

/// <summary>The last check before a request is written to its socket, or waits beyond its timeout.</summary>
/// <remarks>A committed claim is not enough. Connecting can take seconds, and the process may pause at any time.
/// Meanwhile a client may cancel the job or change the route, the route may close, a clock may be set back, or
/// another node may become the leader. So the sender connects first and runs this check afterwards.</remarks>
internal sealed class SendCheck(TriggerContext context, ClaimTable table, Outcomes outcomes, AttemptPolicy policy)
{
    private const int WriteRetryMs = 4;
    private const int LeaderRetryMs = 10;

    private TriggerOptions Options => context.Options;

    public SendAnswer BeginSend(ClaimRecord claim, bool isStillLeader)
    {
        if (!MayStillSend(claim))
        {
            return Release(claim);
        }

        if (!isStillLeader || !context.Gate.IsConfirmed(context.Now))
        {
            // The leadership or the route table is not confirmed at the moment. Releasing the claim would only cause
            // another claim, and add load to a log that is already slow.
            return AskAgain(LeaderRetryMs);
        }

        // The voters' clocks may have been set back since the claim was made.
        if (!context.Clock.TryNow(claim.Group.Clock.Voters, context.Now, out var time))
        {
            return AskAgain(ClockView.RetryMs);
        }

        return policy.CheckStart(claim.Route!.Key, claim.Due, time, context.Now) switch
        {
            AttemptStart.Allowed => TryBegin(claim, time),

            // A claim that waited out a step back would keep its route's slot from jobs that are due.
            AttemptStart.Early when claim.Due - time >= claim.SendDeadline - context.Now => Release(claim),
            AttemptStart.Early => AskAgain(claim.Due - time),

            // After a release, the job would be claimed again until the group's time reaches the closing.
            AttemptStart.Closing => AskAgain(ClockView.RetryMs),
            AttemptStart.Closed => Release(claim),
            _ => throw new InvariantViolationException("An attempt has an unknown start."),
        };
    }

    /// <summary>Returns the time that is left of a request's timeout, counted from when its recipient's queue has last
    /// moved, in ms; 0 if none is left.</summary>
    public int ExtendTimeout(ClaimRecord claim)
    {
        var route = claim.Route!;

        // Other nodes get this node's slots one timeout after its last confirmation has ended.
        var keepsSlot = route.Concurrency == 0 || context.Gate.IsConfirmed(context.Now);
        if (!keepsSlot || context.Responses.LastMovedAt(route, claim.WrittenAt) is not { } movedAt)
        {
            return 0;
        }

        var timeoutAt = MonoMs.Min(movedAt + route.TimeoutMs, claim.WrittenAt + Options.QueueWaitMaxMs);
        if (timeoutAt <= context.Now)
        {
            return 0;
        }

        AwaitResponse(claim, timeoutAt);
        return (int)(timeoutAt - context.Now);
    }

    private SendAnswer Release(ClaimRecord claim)
    {
        outcomes.Release(claim);
        return SendAnswer.No;
    }

    private SendAnswer AskAgain(long delayMs) => new(SendDecision.Wait, context.Now + Math.Max(1, delayMs));

    private bool MayStillSend(ClaimRecord claim)
    {
        var isInTime = context.Now < claim.SendDeadline;
        var isRouteSame = context.Routes.TryGet(claim.Route!.Key, out var route)
            && route.Revision == claim.Route.Revision;
        var mustWait = !claim.Window!.MayWrite(claim.Probe, context.Now)
            || claim.Window.Lanes.WaitMsOf(claim.Key, context.Now) > 0;
        return !claim.IsStopped && isInTime && isRouteSame && !mustWait;
    }

    private SendAnswer TryBegin(ClaimRecord claim, UnixMs time)
    {
        if (!context.Gate.TryTakeWriteSlot(claim.Route!, context.Now))
        {
            return AskAgain(WriteRetryMs);
        }

        claim.SentAt = time;
        claim.WrittenAt = context.Now;
        claim.Queue!.LaneRequests.OnWritten(claim);
        context.Counters.SendsBegun++;
        AwaitResponse(claim, context.Now + claim.Route!.TimeoutMs);
        return SendAnswer.Write;
    }

    private void AwaitResponse(ClaimRecord claim, MonoMs timeoutAt)
    {
        claim.Stage = ClaimStage.Sending;
        table.SetTimer(claim, timeoutAt + (Options.AttemptGraceMs / 2));
    }
}
