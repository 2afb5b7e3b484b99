namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates lanes and the options of a debounce.</summary>
public static class FlowRules
{
    private const string KeyField = "lane.key";

    /// <summary>Returns the text between the first braces of an id; null if there is none.</summary>
    public static string? LaneKeyOf(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        var start = id.IndexOf('{', StringComparison.Ordinal) + 1;
        var end = start == 0 ? -1 : id.IndexOf('}', start);
        return end > start ? id[start..end] : null;
    }

    /// <summary>Returns the error if the lane of a job with this id is invalid; otherwise null.</summary>
    public static ErrorReply? Check(LaneSpec? lane, string? id) => lane is null
        ? null
        : CheckRanges(lane, "lane.") ?? (id is null ? CheckKey(lane.Key) : CheckKeyOf(id, lane.Key));

    /// <summary>Returns the error if the key or the limits of a request for a lane are invalid; otherwise null.
    /// </summary>
    public static ErrorReply? CheckLimits(LaneSpec? lane) => lane switch
    {
        null or { Key: null } => InvalidField.Because("key", "is required"),
        _ when lane.Key.Contains('}', StringComparison.Ordinal) => InvalidField.Because("key", "must not contain }"),
        _ => NameRules.Check("key", lane.Key) ?? CheckRanges(lane, path: ""),
    };

    /// <summary>Returns the error if the longest wait of a debounce is invalid; otherwise null.</summary>
    public static ErrorReply? CheckWaitMax(long? waitMaxMs) => waitMaxMs is < 0 or > Limits.HorizonMs
        ? InvalidField.Because("wait_max_ms", "must be from 0 to 100 years")
        : null;

    /// <summary>Returns the error if the length of a list of lanes is invalid; otherwise null.</summary>
    public static ErrorReply? CheckLimit(int limit) => limit is < 1 or > Limits.LanesListedMax
        ? InvalidField.Because("limit", "must be from 1 to 100", "1 to 100")
        : null;

    /// <summary>Returns the error if the lane of a schedule with this id is invalid; otherwise null.</summary>
    internal static ErrorReply? CheckOfSchedule(LaneSpec? lane, string id) => lane switch
    {
        null => null,
        { Key: { } key } when key != id => InvalidField.Because(KeyField, "must be the schedule's id"),
        _ => CheckRanges(lane, "lane."),
    };

    private static ErrorReply? CheckRanges(LaneSpec lane, string path) => lane switch
    {
        { Concurrency: < 1 or > Limits.LaneConcurrencyMax } =>
            InvalidField.Because(path + "concurrency", "must be from 1 to 64", "1 to 64"),
        { GapMs: < 0 or > Limits.LaneGapMsMax } =>
            InvalidField.Because(path + "gap_ms", "must be from 0 to 30 days", "0 to 2592000000"),
        { GapMs: > 0, Concurrency: > 1 } => InvalidField.Because(path + "gap_ms", "needs a concurrency of 1"),
        _ => null,
    };

    private static ErrorReply? CheckKey(string? key) => key switch
    {
        null => InvalidField.Because(KeyField, "is required, or an id with a key, as in {customer-7}invoice-3"),
        _ when key.Contains('}', StringComparison.Ordinal) => InvalidField.Because(KeyField, "must not contain }"),
        _ when key.EnumerateRunes().Count() > Limits.LaneKeyCodePointsMax =>
            InvalidField.Because(KeyField, "must have at most 222 code points", "1 to 222 code points"),
        _ => NameRules.Check(KeyField, key),
    };

    private static ErrorReply? CheckKeyOf(string id, string? key) => LaneKeyOf(id) switch
    {
        null => InvalidField.Because("id", "must have the lane's key in braces, as in {customer-7}invoice-3"),
        var own when key is not null && key != own =>
            InvalidField.Because(KeyField, "must be the text between the braces of the id"),
        _ => null,
    };
}
