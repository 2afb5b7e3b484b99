using System.Collections.Immutable;
using System.Text;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the requests of workers. Each method returns the error, or null.</summary>
public static class WorkerRules
{
    private const int TraceIdLength = 32;

    /// <summary>The maximum length of <see cref="PullSpec.WorkerVersion"/> and <see cref="PullSpec.Client"/>.
    /// </summary>
    public const int VersionCharsMax = 128;

    /// <summary>Returns whether a text can be the version of a worker, or name its client.</summary>
    public static bool IsVersion(string? text) =>
        text is { Length: > 0 and <= VersionCharsMax } && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    /// <summary>Checks a pull.</summary>
    public static ErrorReply? Check(PullSpec? pull) => pull switch
    {
        null => InvalidField.Because("body", "is required"),
        { JobsMax: < 1 or > Limits.LeasesMax } => InvalidField.NotWithin("max", 1, Limits.LeasesMax),
        { WaitMs: < 0 or > Limits.PullWaitMsMax } => InvalidField.NotWithin("wait_ms", 0, Limits.PullWaitMsMax),
        _ => CheckWorker(pull.Worker) ?? CheckVersion("version", pull.WorkerVersion)
            ?? CheckVersion("client", pull.Client),
    };

    /// <summary>Checks an extend, but not the form of its leases.</summary>
    public static ErrorReply? Check(ExtendSpec? extend) => extend is null
        ? InvalidField.Because("body", "is required")
        : CheckCount("leases", extend.Leases) ?? CheckLeaseMs(extend.LeaseMs) ?? CheckWorker(extend.Worker)
            ?? CheckVersion("version", extend.WorkerVersion) ?? CheckVersion("client", extend.Client)
            ?? CheckProgress(extend);

    /// <summary>Checks a settle, but not the form of its leases.</summary>
    public static ErrorReply? Check(ImmutableArray<Settlement> jobs) =>
        CheckCount("jobs", jobs) ?? jobs.Select(CheckOne).FirstOrDefault(static error => error is not null);

    internal static ErrorReply? CheckLeaseMs(int? leaseMs) => leaseMs is < Limits.LeaseMsMin or > Limits.LeaseMsMax
        ? InvalidField.NotWithin("lease_ms", Limits.LeaseMsMin, Limits.LeaseMsMax)
        : null;

    private static ErrorReply? CheckOne(Settlement? job) => job switch
    {
        null or { Outcome: < WorkOutcome.Done or > WorkOutcome.Decline } => InvalidField.Because(
            "jobs", "must each have a lease, and the outcome done, retry, dead, release, postpone or decline"),
        { DelayMs: < 0 or > Limits.RetryDelayMsMax } => InvalidField.NotWithin("delay_ms", 0, Limits.RetryDelayMsMax),
        { DelayMs: not null, Outcome: not (WorkOutcome.Retry or WorkOutcome.Postpone) } =>
            InvalidField.Because("delay_ms", "is only for the outcomes retry and postpone"),
        { TraceId: { } id } when id.Length != TraceIdLength || !id.All(char.IsAsciiHexDigitLower) =>
            InvalidField.Because("trace_id", $"must be {TraceIdLength} hexadecimal digits in lower case"),
        _ => CheckWorker(job.Worker) ?? (job.Progress is null ? null : CheckValue(job.Progress)),
    };

    private static ErrorReply? CheckProgress(ExtendSpec extend)
    {
        if (extend.Progress.IsDefaultOrEmpty)
        {
            return null;
        }

        var unused = extend.Leases.ToHashSet();
        foreach (var progress in extend.Progress)
        {
            if (progress is not { Sequence: >= 1 } || !unused.Remove(progress.Lease))
            {
                return InvalidField.Because(
                    "progress", "must each have a sequence from 1, and a different one of the leases");
            }

            if (CheckValue(progress.Value) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private static ErrorReply? CheckValue(string? progress)
    {
        var limit = $"{Limits.ProgressBytesMax} bytes";
        if (Encoding.UTF8.GetByteCount(progress ?? "") > Limits.ProgressBytesMax)
        {
            return InvalidField.Because("progress", $"must be at most {limit} long", limit);
        }

        var isValid = progress?.Trim() is not (null or "null")
            && MetaRules.Check(Encoding.UTF8.GetBytes(progress)) is null;
        return isValid ? null : InvalidField.Because("progress", "must be one valid JSON value other than null");
    }

    private static ErrorReply? CheckWorker(string? name) => name is null ? null : NameRules.Check("worker", name);

    private static ErrorReply? CheckVersion(string field, string? text) => text is null || IsVersion(text)
        ? null
        : InvalidField.Because(field, $"must be 1 to {VersionCharsMax} printable ASCII characters");

    private static ErrorReply? CheckCount<T>(string field, ImmutableArray<T> items) =>
        items.IsDefaultOrEmpty || items.Length > Limits.LeasesMax
            ? InvalidField.Because(field, $"must have 1 to {Limits.LeasesMax} entries", $"1 to {Limits.LeasesMax}")
            : null;
}
