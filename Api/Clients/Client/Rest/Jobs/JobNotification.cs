namespace TimeMachine.Client;

/// <summary>A message of the cluster about a dead or unknown job, or about an overdue schedule. To handle these
/// messages, call <c>AddHandler&lt;JobNotification, THandler&gt;()</c>, and serve the route that
/// <see cref="RouteSpec.OnDead"/> or <see cref="OverdueAlert.Route"/> names.</summary>
public sealed record JobNotification
{
    /// <summary>What has happened.</summary>
    [JsonPropertyName("state")]
    public required NotificationKind Kind { get; init; }

    /// <summary>The database of the job or the schedule.</summary>
    [JsonPropertyName("db")]
    public required string Database { get; init; }

    /// <summary>The collection of the job or the schedule.</summary>
    public required string Collection { get; init; }

    /// <summary>The route of the job or the schedule.</summary>
    public required string Route { get; init; }

    /// <summary>The full id of the job; null for an alert.</summary>
    [JsonPropertyName("id")]
    public string? JobId { get; init; }

    /// <summary>The version of the job; null for an alert.</summary>
    public long? Version { get; init; }

    /// <summary>When the job was due; null for an alert.</summary>
    public DateTimeOffset? TriggerTime { get; init; }

    /// <summary>The number of the job's attempts; null for an alert.</summary>
    public int? AttemptCount { get; init; }

    /// <summary>The recipient's last HTTP status; null if there was no response.</summary>
    public int? LastStatus { get; init; }

    /// <summary>Why the job's last attempt failed, such as <c>timeout</c>; null for an alert.</summary>
    public string? Error { get; init; }

    /// <summary>The id of the schedule; null for a job.</summary>
    [JsonPropertyName("schedule")]
    public string? ScheduleId { get; init; }

    /// <summary>The schedule's time that did not succeed before its deadline; null for a job.</summary>
    public DateTimeOffset? NominalTime { get; init; }

    /// <summary>The missed deadline; null for a job.</summary>
    public DateTimeOffset? OverdueSince { get; init; }

    /// <summary>When the schedule last succeeded; null if it never has, and for a job.</summary>
    public DateTimeOffset? LastSuccessAt { get; init; }

    /// <summary>Returns the notification that a job carries; null for an ordinary job.</summary>
    /// <param name="id">The id of the job that has arrived.</param>
    /// <param name="meta">Its data.</param>
    /// <exception cref="JsonException">The id is that of a notification, but the data is not.</exception>
    public static JobNotification? Of(string id, string meta) => IsId(id)
        ? JsonSerializer.Deserialize(meta, ClientJson.Default.JobNotification)
            ?? throw new JsonException("The meta of a notification is null.")
        : null;

    /// <summary>Only the cluster can write such an id. The data proves nothing, because a job may have any.</summary>
    internal static bool IsId(string id) => id is ['{', ..]
        && id.AsSpan(id.IndexOf('}', StringComparison.Ordinal) + 1).StartsWith("@dead-", StringComparison.Ordinal);

    /// <summary>Returns whether a type was registered to receive this notification as its own data.</summary>
    /// <param name="routeOfType">The route of the type that has the notification's collection.</param>
    /// <param name="arrivedOn">The notification's own route.</param>
    /// <remarks>An alert may use the route of its schedule. The type then belongs to the schedule's jobs.</remarks>
    internal bool IsFor(string routeOfType, string arrivedOn) => routeOfType == arrivedOn && routeOfType != Route;

    /// <summary>Explains why the notification waits. The text has its content, so that the log reports it.</summary>
    internal string DescribeUnhandled()
    {
        var subject = ScheduleId is null ? $"job '{JobId}'" : $"schedule '{ScheduleId}'";
        return $"It reports {Kind} for the {subject} of the collection '{Collection}', and has no handler. "
            + $"Call AddHandler<{nameof(JobNotification)}, THandler>().";
    }
}

/// <summary>The event that a <see cref="JobNotification"/> reports.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<NotificationKind>))]
public enum NotificationKind
{
    /// <summary>A job was given up.</summary>
    [JsonStringEnumMemberName("dead")]
    JobDead,

    /// <summary>An at-most-once job may or may not have arrived.</summary>
    [JsonStringEnumMemberName("unknown")]
    JobUnknown,

    /// <summary>A schedule has not succeeded before its deadline.</summary>
    [JsonStringEnumMemberName("overdue")]
    ScheduleOverdue,

    /// <summary>An overdue schedule has succeeded again.</summary>
    [JsonStringEnumMemberName("recovered")]
    ScheduleRecovered,
}
