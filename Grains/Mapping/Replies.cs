using System.Collections.Immutable;
using System.Globalization;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using Attempt = TimeMachine.Grains.Interfaces.Attempt;

namespace TimeMachine.Grains.Mapping;

/// <summary>The core's answers in the words of the contract.</summary>
internal static class Replies
{
    private const int SoonMs = 1_000;

    private const string NoCatalogMemory =
        "The nodes have no memory for more or larger databases, routes or keys. Raise the memory limit of each node "
        + "(Node:MemoryLimitMib, or that of its container), or delete unused ones. See docs/capacity.md.";

    /// <summary>The longest until a job that remembers too many requests forgets one, in ms.</summary>
    private static readonly int CalmMs = (int)new JobOptions().RequestAgeMs;

    /// <summary>The refusal of an answer; null if it is none.</summary>
    public static ErrorReply? ErrorOf(in JobAnswer answer)
    {
        if (answer.IsOk)
        {
            return null;
        }

        var details = ImmutableSortedDictionary<string, string>.Empty;
        if (answer.Version.Value > 0)
        {
            details = details.Add("version", answer.Version.Value.ToString(CultureInfo.InvariantCulture));
        }

        if (answer.State != 0)
        {
            details = details.Add("state", NameOf(answer.State));
        }

        if (answer.HasSameContent is { } isSame)
        {
            details = details.Add("same_content", isSame ? "true" : "false")
                .Add("created_at", answer.CreatedAt.Value.ToString(CultureInfo.InvariantCulture));
        }

        if (answer.UnfinishedCount > 0)
        {
            details = details.Add("unfinished", answer.UnfinishedCount.ToString(CultureInfo.InvariantCulture));
        }

        var error = ErrorOf(answer.Code);
        return error with { Details = details, Message = MessageOf(answer) ?? error.Message };
    }

    /// <summary>Like <see cref="ErrorOf(in JobAnswer)"/>, for a command that writes a database, a route or a key. Only
    /// a lack of memory refuses such a command as full.</summary>
    public static ErrorReply? CatalogErrorOf(in JobAnswer answer) => answer.Code == ErrorCode.StorageFull
        ? ErrorOf(answer.Code) with { Message = NoCatalogMemory }
        : ErrorOf(answer);

    /// <summary>What the state of the job or route adds to a code; null for nothing.</summary>
    private static string? MessageOf(in JobAnswer answer) => (answer.Code, answer.State) switch
    {
        (ErrorCode.VersionMismatch, _) when answer.Version.Value == 0 => ErrorMessages.NoVersion,
        (ErrorCode.TooLate, JobState.Claimed) => ErrorMessages.AttemptUnderWay,
        (ErrorCode.TooLate, JobState.Retrying) => ErrorMessages.Attempted,
        _ => null,
    };

    public static ErrorReply ErrorOf(ErrorCode code)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"E{(int)code:000}");
        return new ErrorReply(text, ErrorMessages.Of(text)) { RetryAfterMs = RetryAfterMsOf(code) };
    }

    /// <summary>Returns the refusal for a missing route. The id is null if the request did not name it.</summary>
    public static ErrorReply NoRoute(string database, string? id)
    {
        var error = ErrorOf(ErrorCode.RouteNotFound);
        var details = error.Details.Add("db", database);
        return error with
        {
            Message = id is null
                ? $"The database '{database}' no longer has the route of this job or schedule."
                : $"There is no such route. Create the route '{id}' in the database '{database}', or correct the name.",
            Details = id is null ? details : details.Add("route", id),
        };
    }

    /// <summary>Returns the refusal of a feature that some nodes cannot read yet.</summary>
    public static ErrorReply NeedsLevel(string feature, FeatureLevel level) => ErrorOf(ErrorCode.Unavailable) with
    {
        Message = $"{feature} when all nodes support feature level {level}.",
    };

    /// <summary>Returns the refusal of a change if the cluster's first start waits for something.</summary>
    public static ErrorReply? OfFirstStart(string wait, string kind) => wait.Length == 0
        ? null
        : ErrorOf(ErrorCode.Unavailable) with { Message = $"No {kind} is accepted, because {wait}." };

    public static JobReply JobReplyOf(string id, in JobAnswer answer) => new()
    {
        Error = ErrorOf(answer),
        Id = id,
        Version = answer.Version.Value,
        Offset = answer.Offset.Value,
        State = (JobStatus)answer.State,
        IsNew = answer.IsNew,
        Deleted = answer.IsSuccessor ? default : (DeleteOutcome)answer.Cancel,
        AttemptCount = answer.AttemptCount,
        TriggerTimeMs = answer.TriggerTime.Value,
        EarlierAttempts = answer.EarlierAttempts,
        Successor = answer.IsSuccessor ? new JobSuccessor(answer.Version.Value, answer.TriggerTime.Value) : null,
        Job = answer.Body is JobView view ? JobOf(view) : null,
    };

    /// <summary>Returns the refusal of a batch for which the cluster is too busy.</summary>
    public static ErrorReply Overloaded(int retryAfterMs)
    {
        var refusal = ErrorOf(ErrorCode.Overloaded);
        return refusal with { RetryAfterMs = Math.Max(refusal.RetryAfterMs, retryAfterMs) };
    }

    public static Job JobOf(JobView view) => new()
    {
        Database = view.Key.Database,
        Collection = view.Key.Collection,
        Id = view.Key.Id,
        State = (JobStatus)view.State,
        Version = view.Version.Value,
        TriggerTimeMs = view.TriggerTime.Value,
        CreatedAtMs = view.CreatedAt.Value,
        Route = view.Content.Route.Id,
        Mode = (Interfaces.Delivery)view.Content.Mode,
        ExpireAfterMs = view.Content.ExpireAfterMs > 0 ? view.Content.ExpireAfterMs : null,
        Meta = view.Content.Meta,
        AttemptCount = view.AttemptCount,
        Attempts = HasHistory(view) ? [.. view.Attempts.Select(AttemptOf)] : [],
        LastAttempt = view.LastAttempt is { } last ? AttemptOf(last) : null,
        LastStatus = view.LastStatus,
        LatenessMs = view.AttemptCount > 0 ? view.LatenessMs : null,
        IsStopped = view.IsStopped,
        DueMs = view.Due.Value,
        NominalTimeMs = TimingMapper.OrNull(view.Content.Nominal.Value),
        Tags = SearchMapper.TagsOf(view.Content.Tags),
        StartedAtMs = TimingMapper.OrNull(view.StartedAt.Value),
        FinishedAtMs = TimingMapper.OrNull(view.EndedAt.Value),
        Progress = view.Content.Progress,
        Worker = view.Worker,
        Reason = FailureReason.Of(view.State, view.Attempts),
        Lane = view.Content.Lane.IsSet ? LaneMapper.SpecOf(FlowRules.LaneKeyOf(view.Key.Id), view.Content.Lane) : null,
        WaitsInLane = view.IsParked,
        BlockedBy = view.Blocker.IsEmpty ? null : view.Blocker.Id,
        LaneWaitsUntilMs = TimingMapper.OrNull(view.LaneWaitEnd.Value),
        Successor = view.Successor is var (version, time) ? new JobSuccessor(version.Value, time.Value) : null,
    };

    /// <summary>One attempt alone is not shown as a history, because clients would take it for the whole.</summary>
    private static bool HasHistory(JobView view) =>
        view.State is not (JobState.Delivered or JobState.Cancelled or JobState.Expired) || !view.Content.Meta.IsEmpty;

    private static Attempt AttemptOf(AttemptRecord attempt) => new(
        attempt.Number,
        attempt.At.Value,
        attempt.HttpStatus,
        attempt.Error == AttemptError.None ? null : AttemptErrorText.Of(attempt.Error),
        attempt.DurationMs)
    {
        Message = attempt.Message,
        TraceId = attempt.TraceId == 0 ? null : attempt.TraceId.ToString("x32", CultureInfo.InvariantCulture),
        Worker = attempt.Details?.Worker,
        ErrorType = attempt.ErrorType,
        ErrorStack = attempt.Details?.ErrorStack,
    };

    private static string NameOf(JobState state) => state switch
    {
        JobState.Scheduled => "scheduled",
        JobState.Claimed => "claimed",
        JobState.Retrying => "retrying",
        JobState.Delivered => "delivered",
        JobState.Dead => "dead",
        JobState.Unknown => "unknown",
        JobState.Cancelled => "cancelled",
        JobState.Expired => "expired",
        _ => throw new InvalidDataException($"A job is in an unknown state: {(byte)state}."),
    };

    private static int RetryAfterMsOf(ErrorCode code) => code switch
    {
        ErrorCode.NotLeader or ErrorCode.Overloaded or ErrorCode.ProposalLost or ErrorCode.OutcomeUnknown
            or ErrorCode.Unavailable or ErrorCode.StorageFull or ErrorCode.VNodeFull or ErrorCode.DatabaseJobsFull
            or ErrorCode.DatabaseBytesFull or ErrorCode.TooManyTests or ErrorCode.TooManyOperations
            or ErrorCode.IndexBuilding => SoonMs,
        ErrorCode.TooManyRequests => CalmMs,
        _ => 0,
    };
}
