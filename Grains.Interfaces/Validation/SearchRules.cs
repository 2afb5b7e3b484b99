using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates selectors, histograms and bulk operations. Each check returns the error, or null.</summary>
public static class SearchRules
{
    private static readonly ImmutableArray<JobStatus> Waiting = [JobStatus.Scheduled, JobStatus.Retrying];
    private static readonly ImmutableArray<JobStatus> Unfinished = [.. Waiting, JobStatus.Running];
    private static readonly ImmutableArray<JobStatus> Undelivered = [JobStatus.Dead, JobStatus.Unknown];

    /// <summary>Checks the conditions of a search.</summary>
    public static ErrorReply? Check(JobSelector? selector) => CheckSelector(selector, statesField: "state");

    /// <summary>Checks the conditions and the steps of a histogram.</summary>
    public static ErrorReply? Check(JobSelector? selector, long stepMs) => Check(selector) ?? selector switch
    {
        { DueFromMs: null } => InvalidField.Because("due_from", "is required"),
        { DueToMs: null } => InvalidField.Because("due_to", "is required"),
        _ when stepMs < 1 => InvalidField.Because("step_ms", "is required, and must be at least 1", "1"),
        { DueFromMs: { } from, DueToMs: { } to } when (to - from - 1) / stepMs >= Limits.HistogramStepsMax =>
            InvalidField.Because("step_ms", "must divide the due window into at most 1,440 steps", "1440"),
        _ => null,
    };

    /// <summary>Checks the conditions of an event stream.</summary>
    public static ErrorReply? CheckForEvents(JobSelector? selector) => Check(selector) ?? selector switch
    {
        { Reason: not null } => InvalidField.Because("reason", "is not a condition of events"),
        { DueFromMs: null, DueToMs: null, FinishedFromMs: null, FinishedToMs: null } => null,
        _ => InvalidField.Because("filter", "must have no time window"),
    };

    /// <summary>Checks a bulk operation.</summary>
    public static ErrorReply? Check(BulkSpec? operation) => operation switch
    {
        null => InvalidField.Because("operation", "is required"),
        { Action: < BulkKind.Cancel or > BulkKind.Replay } =>
            InvalidField.Because("action", "is required: cancel, run, redrive, replay, move or delete"),
        _ when CheckSelector(operation.Selector, statesField: "states") is { } error => error,
        { IsForAll: false } when HasNoCondition(operation.Selector) =>
            InvalidField.Because("filter", "must have a condition. To change all jobs, set all to true"),
        { Action: BulkKind.Move, ByMs: null or 0 } => InvalidField.Because("by_ms", "is required, and must not be 0"),
        { Action: not BulkKind.Move, ByMs: not null } => InvalidField.Because("by_ms", "is only for a move"),
        { ByMs: < -Limits.HorizonMs or > Limits.HorizonMs } =>
            InvalidField.NotWithin("by_ms", -Limits.HorizonMs, Limits.HorizonMs),
        { Limit: < 1 } => InvalidField.Because("limit", "must be at least 1", "1"),
        { StartedBy: { } name } when NameRules.Check("started_by", name) is { } error => error,
        _ => CheckFit(operation.Action, operation.Selector) ?? CheckReasonFit(operation),
    };

    /// <summary>Returns the states that an operation takes. Empty stands for all.</summary>
    public static ImmutableArray<JobStatus> StatesOf(BulkSpec operation) => operation switch
    {
        null => throw new ArgumentNullException(nameof(operation)),
        { Selector.States.IsEmpty: false } => operation.Selector.States,
        { Action: BulkKind.Cancel, Selector.Reason: "in_doubt" } => [JobStatus.Unknown],
        _ => DefaultStatesOf(operation.Action),
    };

    /// <summary>Returns the states that an action takes if the selector has none. Empty stands for all.</summary>
    public static ImmutableArray<JobStatus> DefaultStatesOf(BulkKind action) => action switch
    {
        BulkKind.Cancel => Unfinished,
        BulkKind.Run => Waiting,
        BulkKind.Move => [JobStatus.Scheduled],
        BulkKind.Redrive => Undelivered,
        BulkKind.Replay => [JobStatus.Succeeded],
        _ => [],
    };

    private static ErrorReply? CheckSelector(JobSelector? selector, string statesField) => selector is null
        ? InvalidField.Because("filter", "is required")
        : (selector.Collection is null ? null : NameRules.Check("collection", selector.Collection))
            ?? (selector.Route is null ? null : NameRules.Check("route", selector.Route))
            ?? (selector.IdPrefix is null or "." or ".." ? null : NameRules.Check("id_prefix", selector.IdPrefix))
            ?? (selector.LaneId is null or "." or ".." ? null : NameRules.Check("lane_id", selector.LaneId))
            ?? (selector.Reason is null or "." or ".." ? null : NameRules.Check("reason", selector.Reason))
            ?? CheckStates(statesField, selector.States)
            ?? TagRules.Check(selector.Tags)
            ?? CheckWindow("due", selector.DueFromMs, selector.DueToMs)
            ?? CheckWindow("finished", selector.FinishedFromMs, selector.FinishedToMs);

    private static ErrorReply? CheckFit(BulkKind action, JobSelector selector)
    {
        var (possible, words) = action switch
        {
            BulkKind.Cancel => ([.. Unfinished, .. Undelivered], "scheduled, claimed, retrying, dead, unknown"),
            BulkKind.Run or BulkKind.Move => (Waiting, "scheduled, retrying"),
            BulkKind.Redrive => (Undelivered, "dead, unknown"),
            BulkKind.Replay => (DefaultStatesOf(action), "delivered"),
            _ => (selector.States, ""),
        };
        return selector.States.All(possible.Contains)
            ? null
            : InvalidField.Because("states", $"must be among those that the action can change: {words}", words);
    }

    private static ErrorReply? CheckReasonFit(BulkSpec operation)
    {
        var states = StatesOf(operation);
        return operation.Selector.Reason is null || states.IsEmpty || states.Any(Undelivered.Contains)
            ? null
            : InvalidField.Because("reason", "selects only dead and unknown jobs, so the states must include them");
    }

    private static bool HasNoCondition(JobSelector selector) =>
        selector is { Collection: null, Route: null, IdPrefix: null, States: [], Tags: null or { Count: 0 } }
            and { DueFromMs: null or 0, DueToMs: null, FinishedFromMs: null, FinishedToMs: null, Reason: null }
            and { LaneId: null };

    private static ErrorReply? CheckStates(string field, ImmutableArray<JobStatus> states) =>
        states.IsDefault || states.Any(static state => state == JobStatus.None || !Enum.IsDefined(state))
            ? InvalidField.Because(
                field, "must be among scheduled, claimed, retrying, delivered, dead, unknown, cancelled and expired")
            : null;

    private static ErrorReply? CheckWindow(string name, long? from, long? to) =>
        CheckTime($"{name}_from", from)
        ?? CheckTime($"{name}_to", to)
        ?? (to <= (from ?? 0) ? InvalidField.Because($"{name}_to", $"must be later than {name}_from") : null);

    private static ErrorReply? CheckTime(string field, long? ms) =>
        ms < 0 ? InvalidField.Because(field, "must not be negative", "0") : JobRules.CheckUnit(field, ms);
}
