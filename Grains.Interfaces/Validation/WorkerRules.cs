using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the requests of workers. Each method returns the error, or null.</summary>
public static class WorkerRules
{
    /// <summary>Checks a pull.</summary>
    public static ErrorReply? Check(PullSpec? pull) => pull switch
    {
        null => InvalidField.Because("body", "is required"),
        { JobsMax: < 1 or > Limits.LeasesMax } => InvalidField.NotWithin("max", 1, Limits.LeasesMax),
        { WaitMs: < 0 or > Limits.PullWaitMsMax } => InvalidField.NotWithin("wait_ms", 0, Limits.PullWaitMsMax),
        _ => CheckWorker(pull.Worker),
    };

    /// <summary>Checks an extend, but not the form of its leases.</summary>
    public static ErrorReply? Check(ExtendSpec? extend) => extend is null
        ? InvalidField.Because("body", "is required")
        : CheckCount("leases", extend.Leases) ?? CheckLeaseMs(extend.LeaseMs) ?? CheckWorker(extend.Worker);

    /// <summary>Checks a settle, but not the form of its leases.</summary>
    public static ErrorReply? Check(ImmutableArray<Settlement> jobs) =>
        CheckCount("jobs", jobs) ?? jobs.Select(CheckOne).FirstOrDefault(static error => error is not null);

    internal static ErrorReply? CheckLeaseMs(int? leaseMs) => leaseMs is < Limits.LeaseMsMin or > Limits.LeaseMsMax
        ? InvalidField.NotWithin("lease_ms", Limits.LeaseMsMin, Limits.LeaseMsMax)
        : null;

    private static ErrorReply? CheckOne(Settlement? job) => job switch
    {
        null or { Outcome: < WorkOutcome.Done or > WorkOutcome.Release } => InvalidField.Because(
            "jobs", "must each have a lease, and the outcome done, retry, dead or release"),
        { DelayMs: < 0 or > Limits.RetryDelayMsMax } => InvalidField.NotWithin("delay_ms", 0, Limits.RetryDelayMsMax),
        { DelayMs: not null, Outcome: not WorkOutcome.Retry } =>
            InvalidField.Because("delay_ms", "is only for the outcome retry"),
        _ => null,
    };

    private static ErrorReply? CheckWorker(string? name) => name is null ? null : NameRules.Check("worker", name);

    private static ErrorReply? CheckCount<T>(string field, ImmutableArray<T> items) =>
        items.IsDefaultOrEmpty || items.Length > Limits.LeasesMax
            ? InvalidField.Because(field, $"must have 1 to {Limits.LeasesMax} entries", $"1 to {Limits.LeasesMax}")
            : null;
}
