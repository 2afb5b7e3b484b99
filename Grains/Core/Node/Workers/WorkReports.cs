using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>Turns a worker's report into the command that ends its lease.</summary>
internal sealed class WorkReports(NodeContext node)
{
    /// <summary>A job that returns without a failure waits at least this long, so it cannot cause a tight loop.
    /// </summary>
    private const int ReturnMsMin = 1_000;

    private const int DeclinedMsMax = 60_000;

    /// <summary>A declined job waits for this fraction of the time since its first try.</summary>
    private const int DeclinedDivisor = 4;

    private AttemptPolicy Policy => node.Trigger.Policy;

    /// <summary>Without an open lease, only the state machine knows whether the report is a repeat, late or wrong.
    /// </summary>
    public SettleLease CommandOf(EndLease end, Lease? lease, MonoMs now, UnixMs time, bool isTimedOut)
    {
        var command = Leases.CommandOf(end.Key, end.Lease, lease, now, time) with { TraceId = end.TraceId };
        var described = command with { Message = end.Message, Details = end.Details, Progress = end.Progress };
        return end.Result switch
        {
            WorkResult.Done => Done(command, end),
            WorkResult.Release => command with { Outcome = OutcomeKind.Release },
            WorkResult.Retry or WorkResult.Dead => Failed(described, end, lease, isTimedOut),
            WorkResult.Postpone => Postponed(described, end, lease),
            WorkResult.Decline => Declined(described, lease),
            _ => throw new InvariantViolationException($"A worker has the unknown result {end.Result}."),
        };
    }

    private SettleLease Done(SettleLease command, EndLease end) => command with
    {
        Outcome = OutcomeKind.Complete,
        KeepsDelivered = Policy.KeepsDelivered(command.Route),
        Details = end.Details,
    };

    /// <summary>A worker's delay replaces the backoff, because the handler knows its own job.</summary>
    private SettleLease Failed(SettleLease command, EndLease end, Lease? lease, bool isTimedOut)
    {
        var verdict = end.Result == WorkResult.Retry ? AttemptVerdict.Retry : AttemptVerdict.Never;
        var failed = command with
        {
            Outcome = AttemptPolicy.Judge(ModeOf(lease), verdict, hasBegun: true, isOfJob: true),
            Error = isTimedOut ? AttemptError.Timeout : AttemptError.Worker,
        };
        return WithRetry(failed, lease, end.DelayMs);
    }

    private SettleLease Postponed(SettleLease command, EndLease end, Lease? lease)
    {
        var postponed = command with
        {
            Outcome = AttemptPolicy.Judge(ModeOf(lease), AttemptVerdict.Retry, hasBegun: true, isOfJob: false),
            Error = AttemptError.Postponed,
        };
        return WithRetry(postponed, lease, Math.Max(end.DelayMs ?? 0, ReturnMsMin));
    }

    private SettleLease Declined(SettleLease command, Lease? lease)
    {
        var declined = command with
        {
            Outcome = AttemptPolicy.Judge(ModeOf(lease), AttemptVerdict.Retry, hasBegun: false, isOfJob: false),
            Error = AttemptError.Declined,
            WroteNothing = true,
        };

        // A suspect only waits for its turn. With growing pauses, a few short ones would take many minutes.
        var triedForMs = lease is null || Suspects.Include(lease.LapseCount)
            ? 0
            : command.Time - lease.Terms.TriedSince;
        return WithRetry(declined, lease, Math.Clamp(triedForMs / DeclinedDivisor, ReturnMsMin, DeclinedMsMax));
    }

    /// <summary>A report without an open lease must cause no further attempt.</summary>
    private static DeliveryMode ModeOf(Lease? lease) => lease?.Mode ?? DeliveryMode.AtMostOnce;

    private SettleLease WithRetry(SettleLease command, Lease? lease, long? delayMs)
    {
        if (lease is null)
        {
            return command;
        }

        var waitMs = delayMs ?? Policy.DrawBackoffMs(lease.Id.Route, lease.Terms.FailedCount + 1);
        return Policy.WithRetry(command, lease.Terms, command.Time + waitMs);
    }
}
