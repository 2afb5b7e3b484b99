namespace TimeMachine.Api.Endpoints.Bulk;

/// <summary>A bulk operation and its progress.</summary>
internal readonly struct OperationResponse(BulkOperation operation)
{
    /// <summary>The id of the operation. Absent in a dry run, and after a direct cancel.</summary>
    /// <example>5f0c1c1e8f6a4b7f9d3e2a1b0c9d8e7f</example>
    public string? Id => operation.Id;

    /// <summary>The database of its jobs.</summary>
    /// <example>demo</example>
    public string Db => operation.Database;

    /// <summary>The change that it makes to each job.</summary>
    [AllowedValues("cancel", "run", "redrive", "move", "delete", "replay")]
    public string Action => JsonNamingPolicy.SnakeCaseLower.ConvertName(operation.Action.ToString());

    /// <summary>The jobs that it covers, with the states that the action has implied.</summary>
    public FilterResponse Filter => new(operation.Selector);

    /// <summary>For <c>move</c>: the milliseconds that it moves each job by.</summary>
    public long? ByMs => operation.ByMs;

    /// <summary>It covers at most this number of jobs. Absent if there is no limit.</summary>
    public long? Limit => operation.Limit;

    /// <summary>How far it has come. <c>incomplete</c>: the start failed on some vnodes. Repeat it with the same
    /// <c>Idempotency-Key</c>, or stop the operation.</summary>
    [AllowedValues("dry_run", "running", "done", "stopped", "incomplete")]
    public string State => JsonNamingPolicy.SnakeCaseLower.ConvertName(operation.State.ToString());

    /// <summary>The number of jobs that were counted just before the start. Absent if counting took too long.</summary>
    public long? Expected => operation.ExpectedCount;

    /// <summary>The number of jobs that it has changed.</summary>
    public long Changed => operation.ChangedCount;

    /// <summary>The number of jobs that matched at the start, but that it could not change. For example, they were
    /// delivered or replaced meanwhile, or their route no longer exists.</summary>
    public long Skipped => operation.SkippedCount;

    /// <summary>Why it may not have the effect that you meant. Usually absent.</summary>
    public string? Warning => operation.Warning;

    /// <summary>The name of the key or token that has started it, as <c>GET /whoami</c> shows it. Absent if
    /// it is not known.</summary>
    /// <example>checkout</example>
    public string? StartedBy => operation.StartedBy;

    /// <summary>When it was requested, in milliseconds since 1970.</summary>
    public long CreatedAt => operation.CreatedAtMs;

    /// <summary>When it ended, in milliseconds since 1970.</summary>
    public long? FinishedAt => operation.FinishedAtMs;
}

/// <summary>The recent bulk operations of a database.</summary>
/// <param name="Operations">The running operations and the 50 newest ones, newest first.</param>
internal sealed record OperationsResponse(IEnumerable<OperationResponse> Operations);
