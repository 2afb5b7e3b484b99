using System.Globalization;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates jobs and queries for jobs. The current time is passed in ms since 1970.</summary>
public static class JobRules
{
    private static readonly string Horizon =
        string.Create(CultureInfo.InvariantCulture, $"{Limits.HorizonMs} ms (100 years)");

    /// <summary>Times from here to <see cref="SecondsEnd"/> are assumed to be seconds: as such they are after 2001, in
    /// ms they are before March 1973. Programs use lower numbers, such as 1, to mean "long ago".</summary>
    private const long SecondsMin = 1_000_000_000;

    private const long SecondsEnd = 100_000_000_000;

    /// <summary>The largest exact integer of JavaScript. Like the largest long, it means "no end" in a list.</summary>
    private const long SafeIntegerMax = (1L << 53) - 1;

    /// <summary>Times from here on are assumed to be microseconds: in ms they are after the year 33,000.</summary>
    private const long MicrosecondsMin = 1_000_000_000_000_000;

    /// <summary>Returns the error if a job or its meta is invalid; otherwise null.</summary>
    public static ErrorReply? Check(JobSpec? job, long nowMs) => job is null
        ? InvalidField.Because("job", "is required")
        : CheckFields(job, nowMs) ?? MetaRules.Check(job.Meta.Span);

    /// <summary>Like <see cref="Check(JobSpec, long)"/>, for a meta that was already parsed as JSON: only its length is
    /// checked.</summary>
    public static ErrorReply? CheckFields(JobSpec job, long nowMs)
    {
        ArgumentNullException.ThrowIfNull(job);
        return (job.Id is null ? null : NameRules.Check("id", job.Id) ?? CheckNotReserved(job.Id))
            ?? CheckTime(job.TriggerTimeMs, job.DelayMs, nowMs)
            ?? NameRules.Check("route", job.Route)
            ?? MetaRules.CheckLength(job.Meta.Length)
            ?? CheckMode(job.Mode)
            ?? CheckExpiry(job.ExpireAfterMs)
            ?? TagRules.Check(job.Tags)
            ?? FlowRules.Check(job.Lane, job.Id);
    }

    /// <summary>Returns the error if a new trigger time is invalid; otherwise null.</summary>
    public static ErrorReply? Check(JobMove? move, long nowMs) => move is null
        ? InvalidField.Because("move", "is required")
        : CheckTime(move.TriggerTimeMs, move.DelayMs, nowMs);

    /// <summary>Returns the error if a query is invalid; otherwise null.</summary>
    public static ErrorReply? Check(JobQuery? query) => query switch
    {
        null => InvalidField.Because("query", "is required"),
        _ when PageRules.Check(query.Limit, query.Cursor) is { } error => error,
        { State: { } state } when state == JobStatus.None || !Enum.IsDefined(state) =>
            InvalidField.Because("state", "must be one that jobs have"),
        { FromMs: < 0 } => InvalidField.Because("from", "must not be negative", "0"),
        { ToMs: < 0 } => InvalidField.Because("to", "must not be negative", "0"),
        _ when CheckUnit("from", query.FromMs) is { } error => error,
        { ToMs: not (SafeIntegerMax or long.MaxValue) } when CheckUnit("to", query.ToMs) is { } error => error,
        { Route: { } route } => NameRules.Check("route", route),
        _ => null,
    };

    /// <summary>Returns the error if a batch does not have 1 to 10,000 jobs; otherwise null.</summary>
    public static ErrorReply? CheckCount(int jobs)
    {
        var limit = string.Create(CultureInfo.InvariantCulture, $"1 to {Limits.BatchJobsMax}");
        return jobs is < 1 or > Limits.BatchJobsMax
            ? InvalidField.Because("jobs", $"must be {limit} in number", limit)
            : null;
    }

    /// <summary>The jobs of schedules have ids like <c>{report}@2027-01-05T09:00:00</c> and <c>{report}@run-7</c>.
    /// Notifications have ids like <c>{order-7}@dead-5f0c</c>.</summary>
    private static ErrorReply? CheckNotReserved(string id)
    {
        var name = id[0] == '{' ? id.AsSpan(id.IndexOf('}', StringComparison.Ordinal) + 1) : [];
        var isDate = name is ['@', _, _, _, _, '-', ..] && !name[1..5].ContainsAnyExceptInRange('0', '9');
        return isDate || name.StartsWith("@run-", StringComparison.Ordinal)
            ? InvalidField.Because("id", "must not begin like {name}@2027- or {name}@run-: schedules use these ids")
            : name.StartsWith("@dead-", StringComparison.Ordinal)
            ? InvalidField.Because("id", "must not begin like {name}@dead-: notifications use these ids")
            : null;
    }

    private static ErrorReply? CheckTime(long? triggerTimeMs, long? delayMs, long nowMs) =>
        (triggerTimeMs, delayMs) switch
        {
            (null, null) => InvalidField.Because("trigger_time", "is required, or delay_ms in its place"),
            (not null, not null) => InvalidField.Because("delay_ms", "must not be given beside trigger_time"),
            ( <= 0, _) => InvalidField.Because("trigger_time", "must be positive: milliseconds since 1970", "1"),
            (not null, _) when CheckUnit("trigger_time", triggerTimeMs) is { } error => error,
            ({ } time, _) when time - nowMs > Limits.HorizonMs =>
                InvalidField.Because("trigger_time", "must be at most 100 years ahead", Horizon),
            (_, < 0) => InvalidField.Because("delay_ms", "must not be negative", "0"),
            (_, > Limits.HorizonMs) => InvalidField.Because("delay_ms", "must be at most 100 years", Horizon),
            _ => null,
        };

    /// <summary>A time in the wrong unit would silently pass as a time long ago or far ahead.</summary>
    internal static ErrorReply? CheckUnit(string field, long? ms) => ms switch
    {
        >= SecondsMin and < SecondsEnd => InvalidField.Because(
            field, "must be in milliseconds since 1970, after March 1973: this number looks like seconds"),
        >= MicrosecondsMin => InvalidField.Because(
            field, "must be in milliseconds since 1970: so large a number looks like microseconds"),
        _ => null,
    };

    internal static ErrorReply? CheckMode(Delivery mode) => Enum.IsDefined(mode)
        ? null
        : InvalidField.Because("mode", "must be at_least_once or at_most_once", "at_least_once, at_most_once");

    internal static ErrorReply? CheckExpiry(long? expireAfterMs) => expireAfterMs switch
    {
        < 1 => InvalidField.Because("expire_after_ms", "must be at least 1", "1"),
        > Limits.HorizonMs => InvalidField.Because("expire_after_ms", "must be at most 100 years", Horizon),
        _ => null,
    };
}
