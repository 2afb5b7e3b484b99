using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Node;

/// <summary>Turns a worker's report into the command that ends its lease.</summary>
internal sealed class WorkReports(NodeContext node, Leases leases)
{
    /// <summary>A job that returns without a failure waits at least this long, so it cannot cause a tight loop.
    /// </summary>
    private const int ReturnMsMin = 1_000;

    private const int DeclinedMsMax = 60_000;

    /// <summary>A declined job waits for this fraction of the time since its first try.</summary>
    private const int DeclinedDivisor = 4;

    /// <summary>Without an open lease, only the state machine knows whether the report is a repeat, late or wrong.
    /// </summary>
    public SettleLease CommandOf(EndLease end, Lease? lease, UnixMs time)
    {
        var command = Leases.CommandOf(end.Key, end.Lease, lease, time);
        var described = command with { Message = end.Message, Details = end.Details, Progress = end.Progress };
        return end.Result switch
        {
            WorkResult.Done => Done(command, end, lease),
            WorkResult.Release => command with { Outcome = OutcomeKind.Release },
            WorkResult.Retry or WorkResult.Dead => Failed(described, end, lease),
            WorkResult.Postpone => Postponed(described, end, lease),
            WorkResult.Decline => Declined(described, lease),
            _ => throw new InvariantViolationException($"A worker has the unknown result {end.Result}."),
        };
    }

    /// <summary>Most delivered jobs keep no attempts, so their details would only fill the log.</summary>
    private SettleLease Done(SettleLease command, EndLease end, Lease? lease)
    {
        var isKept = node.Routes.TryGet(command.Route, out var route) && node.Routes.KeepsDelivered(route);
        return command with
        {
            Outcome = OutcomeKind.Complete,
            KeepsDelivered = isKept,
            Details = isKept || lease is null ? end.Details : null,
        };
    }

    private SettleLease Failed(SettleLease command, EndLease end, Lease? lease)
    {
        var mayRetry = end.Result == WorkResult.Retry && lease?.Mode == DeliveryMode.AtLeastOnce;
        return command with
        {
            Outcome = mayRetry ? OutcomeKind.Retry : OutcomeKind.Dead,
            Error = command.Time >= lease?.TimeoutAt ? AttemptError.Timeout : AttemptError.Worker,
            Due = mayRetry ? leases.RetryTimeOf(lease!, command.Time, end.DelayMs) : default,
        };
    }

    /// <summary>The job has begun, so the mode at most once allows no other attempt.</summary>
    private SettleLease Postponed(SettleLease command, EndLease end, Lease? lease)
    {
        var mayRetry = lease?.Mode == DeliveryMode.AtLeastOnce;
        var delayMs = Math.Max(end.DelayMs ?? 0, ReturnMsMin);
        return command with
        {
            Outcome = mayRetry ? OutcomeKind.Postpone : OutcomeKind.Dead,
            Error = AttemptError.Postponed,
            Due = mayRetry ? leases.RetryTimeOf(lease!, command.Time, delayMs) : default,
        };
    }

    private SettleLease Declined(SettleLease command, Lease? lease)
    {
        var delayMs = Math.Clamp(TriedForMs(lease, command.Time) / DeclinedDivisor, ReturnMsMin, DeclinedMsMax);
        return command with
        {
            Outcome = OutcomeKind.Postpone,
            Error = AttemptError.Declined,
            WroteNothing = true,
            Due = lease is null ? default : leases.RetryTimeOf(lease, command.Time, delayMs),
        };
    }

    private long TriedForMs(Lease? lease, UnixMs time) =>
        lease is not null && node.Routes.TryGet(lease.Id.Route, out var route)
            ? time - leases.ClaimOf(lease).GiveUpAt + route.RetryForMs
            : 0;
}
