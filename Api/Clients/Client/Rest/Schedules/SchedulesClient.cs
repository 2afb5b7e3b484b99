using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>The operations on the recurring schedules of one collection. Thread-safe.</summary>
/// <remarks>Each method throws <see cref="TimeMachineException"/> if its request fails.</remarks>
public sealed class SchedulesClient
{
    private const string NotFound = "E070";

    /// <summary>A backfill writes its jobs one after another.</summary>
    private static readonly TimeSpan BackfillTime = TimeSpan.FromMinutes(2);

    private readonly TimeMachineClient _client;
    private readonly string _path;
    private readonly JobTarget _target;

    internal SchedulesClient(TimeMachineClient client, string database, string collection)
    {
        _client = client;
        _path = RestPath.Of("schedule", database, collection);
        _target = new JobTarget(database, collection, _path, Id: null) { IsSchedule = true };
    }

    /// <summary>Creates a schedule, or replaces its definition. An equal definition changes nothing, so an application
    /// can call this at each start.</summary>
    /// <exception cref="JsonException">The data is not JSON.</exception>
    public Task<Schedule> PutAsync(
        ScheduleSpec schedule, ChangeOptions? options = null, CancellationToken cancellationToken = default)
    {
        var put = GatheredOf(HttpMethod.Put, schedule?.Id!);
        var json = JsonSerializer.Serialize(schedule!, ClientJson.Default.ScheduleSpec);
        var request = put with { Json = json, Options = options, NeedsRoute = true };
        return ChangeAsync(request, ClientJson.Default.Schedule, cancellationToken);
    }

    /// <summary>Changes some fields of a schedule. Another kind of timing replaces the old one.</summary>
    /// <exception cref="JsonException">The data is not JSON.</exception>
    public Task<Schedule> PatchAsync(
        string id, SchedulePatch patch, ChangeOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(patch);
        var request = new RestRequest(HttpMethod.Patch, PathOf(id), patch.ToJson()) { Options = options };
        return ChangeAsync(request, cancellationToken);
    }

    /// <summary>Reads a schedule; null if none has this id.</summary>
    public Task<Schedule?> GetAsync(string id, CancellationToken cancellationToken = default) =>
        FindAsync(GatheredOf(HttpMethod.Get, id), cancellationToken);

    /// <summary>Lists schedules, in no particular order. Pages are read as the caller proceeds.</summary>
    public IAsyncEnumerable<Schedule> ListAsync(CancellationToken cancellationToken = default) =>
        _client.ReadPagesAsync(
            _path, ClientJson.Default.SchedulePage, static page => (page.Schedules, page.Cursor), cancellationToken);

    /// <summary>Deletes a schedule, and returns whether it existed. Its jobs that are already due go on.</summary>
    public async Task<bool> DeleteAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = GatheredOf(HttpMethod.Delete, id) with { Options = options };
        var deletion = RestReads.OrNullAsync(
            NotFound, () => ChangeAsync(request, ClientJson.Default.ScheduleDeletion, cancellationToken));
        return await deletion.ConfigureAwait(false) is not null;
    }

    /// <summary>Stops a schedule until it is resumed. Its jobs that are already due go on.</summary>
    public Task<Schedule> PauseAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(ActionOf(id, "pause", options), cancellationToken);

    /// <summary>Ends a pause. <see cref="Recurrence.Missed"/> decides about the times that have passed.</summary>
    public Task<Schedule> ResumeAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(ActionOf(id, "resume", options), cancellationToken);

    /// <summary>Creates an extra job that is due now, even during a pause. Unless <see cref="Recurrence.Overlap"/>
    /// allows it, this fails with E005 while a job of the schedule is unfinished.</summary>
    public Task<JobChange> RunAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(ActionOf(id, "run", options), ClientJson.Default.JobChange, cancellationToken);

    /// <summary>Like <see cref="RunAsync"/>, but also runs beside an unfinished job, whatever the policy.</summary>
    public Task<JobChange> ForceRunAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(ActionOf(id, "run?if_idle=false", options), ClientJson.Default.JobChange, cancellationToken);

    /// <summary>Like <see cref="RunAsync"/>, but never runs beside an unfinished job, whatever the policy.</summary>
    public Task<JobChange> RunIfIdleAsync(
        string id, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ChangeAsync(ActionOf(id, "run?if_idle=true", options), ClientJson.Default.JobChange, cancellationToken);

    /// <summary>Creates a job that is due now for each past time of a range, unless that time has had one. The range
    /// includes both ends, and may have up to 1,000 times. After an error, call it again for the missing
    /// jobs.</summary>
    public async Task<BackfillResult> BackfillAsync(
        string id, DateTimeOffset from, DateTimeOffset to, CancellationToken cancellationToken = default)
    {
        var json = JsonSerializer.Serialize(new BackfillRange(from, to), ClientJson.Default.BackfillRange);
        var request = ActionOf(id, "backfill", null) with { Json = json, ExtraTime = BackfillTime };
        var (createdCount, filledCount, warning) = await _client
            .ReadAsync(request, ClientJson.Default.BackfillChange, cancellationToken).ConfigureAwait(false);
        return new BackfillResult(createdCount, filledCount) { Warning = warning };
    }

    /// <summary>Computes the next 1 to 1,000 times of a timing after a given time, or after now. Stores nothing.
    /// </summary>
    public async Task<IReadOnlyList<ScheduleTime>> PreviewAsync(
        ScheduleTiming timing,
        int limit = 10,
        DateTimeOffset? after = null,
        CancellationToken cancellationToken = default) =>
        (await ExplainAsync(timing, limit, after, cancellationToken).ConfigureAwait(false)).Times;

    /// <summary>Like <see cref="PreviewAsync"/>, but also returns the timing's description and warning.</summary>
    public Task<ScheduleTimes> ExplainAsync(
        ScheduleTiming timing,
        int limit = 10,
        DateTimeOffset? after = null,
        CancellationToken cancellationToken = default)
    {
        var preview = new PreviewSpec(timing) { Limit = limit, After = after };
        var request = new RestRequest(
            HttpMethod.Post, _path + "/preview", JsonSerializer.Serialize(preview, ClientJson.Default.PreviewSpec));
        return _client.ReadAsync(request, ClientJson.Default.ScheduleTimes, cancellationToken);
    }

    private async Task<Schedule> ChangeAsync(RestRequest request, CancellationToken token)
    {
        var response = await FrequentChanges.SendAsync(_client, request, token).ConfigureAwait(false);
        var change = response.Read(ClientJson.Default.ScheduleChange);
        return change.Route is null ? change.ToSchedule() : response.Read(ClientJson.Default.Schedule);
    }

    private async Task<T> ChangeAsync<T>(RestRequest request, JsonTypeInfo<T> type, CancellationToken token) =>
        (await FrequentChanges.SendAsync(_client, request, token).ConfigureAwait(false)).Read(type);

    private Task<Schedule?> FindAsync(RestRequest request, CancellationToken token) =>
        RestReads.OrNullAsync(NotFound, () => _client.ReadAsync(request, ClientJson.Default.Schedule, token));

    private RestRequest GatheredOf(HttpMethod method, string id) =>
        new(method, PathOf(id)) { Target = _target with { Id = id } };

    private RestRequest ActionOf(string id, string action, ChangeOptions? options) =>
        new(HttpMethod.Post, $"{PathOf(id)}/{action}") { Options = options };

    private string PathOf(string id) => _path + RestPath.Of(id);
}
