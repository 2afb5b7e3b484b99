using System.Net;
using System.Runtime.CompilerServices;
using System.Text;

namespace TimeMachine.Client;

/// <summary>Keeps an application's record as the meta of a schedule that never runs. Unlike a job, a schedule is out of
/// reach of retention and bulk operations. Each change names the version that it replaces.</summary>
/// <remarks>Each method throws <see cref="NoRecordException"/> if another try would not help.</remarks>
/// <param name="client">The client of the application's database.</param>
/// <param name="application">The id of the record.</param>
/// <param name="ownRoutes">A schedule needs a route. These are tried first.</param>
internal sealed class RecordStore(TimeMachineClient client, string application, IReadOnlyList<string> ownRoutes)
{
    public const string Collection = "timemachine-declarations";

    /// <summary>The limit of a meta.</summary>
    private const int BytesMax = 256 * 1_024;

    /// <summary>After losing against this many other changes, a call fails with a transient error.</summary>
    public const int TriesMax = 50;

    /// <summary>A new schedule needs a time in the future, and this is the last day that it may have.</summary>
    private static readonly DateTime Never = new(2399, 12, 31, 0, 0, 0, DateTimeKind.Unspecified);

    private readonly string _path = DeclaredKey.OfSchedule(Collection, application).PathIn(client.Database);
    private Copy? _last;

    /// <summary>Whether the record existed at the last request.</summary>
    public bool Exists => _last is not null;

    public static TimeMachineException Contended() => new(new RequestError
    {
        Message = "Other instances keep changing the record of the declarations.",
    });

    /// <returns>An empty record if none is stored.</returns>
    public async Task<DeclarationRecord> ReadAsync(CancellationToken token)
    {
        var request = new RestRequest(HttpMethod.Get, _path) { IsUntraced = true };
        var stored = await GuardAsync(() => RestReads.OrNullAsync(
            DeclaredRequests.ScheduleNotFound, () => client.ReadAsync(request, ClientJson.Default.Schedule, token)))
            .ConfigureAwait(false);
        _last = stored is null ? null : new(stored.Version, stored.Route, stored.Meta);
        return Parse(_last?.Json);
    }

    /// <summary>Reads the records of the database's other applications, by their names.</summary>
    public Task<Dictionary<string, DeclarationRecord>> ReadOthersAsync(CancellationToken token) => GuardAsync(() =>
        client.Schedules(Collection).ListAsync(token).Where(stored => stored.Id != application)
            .ToDictionaryAsync(static stored => stored.Id, static stored => Parse(stored.Meta), null, token).AsTask());

    /// <summary>Changes the record as it was last read. After another instance's change, it reads it and tries again.
    /// </summary>
    /// <returns>The new record; null if the database has no route for it.</returns>
    public async Task<DeclarationRecord?> UpdateAsync(Action<DeclarationRecord> change, CancellationToken token)
    {
        for (var tries = 0; tries < TriesMax; tries++)
        {
            var last = _last;
            var record = Parse(last?.Json);
            change(record);
            var json = JsonSerializer.Serialize(record, RecordJson.Default.DeclarationRecord);
            try
            {
                return json == last?.Json || await WriteAsync(json, last, token).ConfigureAwait(false) ? record : null;
            }
            catch (TimeMachineException refusal) when (refusal.Code == RequestError.VersionMismatch)
            {
                await ReadAsync(token).ConfigureAwait(false);
            }
        }

        throw Contended();
    }

    private static DeclarationRecord Parse(string? json)
    {
        try
        {
            var record = json is null ? new() : JsonSerializer.Deserialize(json, RecordJson.Default.DeclarationRecord);
            return record is { Format: DeclarationRecord.KnownFormat }
                ? record
                : throw new NoRecordException($"A record in the collection '{Collection}' has a newer format.");
        }
        catch (JsonException error)
        {
            throw new NoRecordException($"A record in the collection '{Collection}' cannot be read.", error);
        }
    }

    private static async Task<T> GuardAsync<T>(Func<Task<T>> call)
    {
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (TimeMachineException refusal)
            when (refusal.Error.Status is (int)HttpStatusCode.Forbidden or (int)HttpStatusCode.InsufficientStorage)
        {
            throw new NoRecordException(refusal.Message, refusal);
        }
    }

    private async Task<bool> WriteAsync(string json, Copy? last, CancellationToken token)
    {
        if (Encoding.UTF8.GetByteCount(json) > BytesMax)
        {
            throw new NoRecordException("The record would exceed 256 KiB. Create some schedules with RepeatAsync.");
        }

        await foreach (var route in RoutesAsync(last, token).ConfigureAwait(false))
        {
            var schedule = new ScheduleSpec { Id = application, Route = route, Meta = json, Dates = [Never] };
            var body = JsonSerializer.Serialize(schedule, ClientJson.Default.ScheduleSpec);
            var request = new RestRequest(HttpMethod.Put, _path, body)
            {
                Options = new() { IfAbsent = last is null, IfVersion = last?.Version },
                KeyUse = KeyUse.Never,
                IsUntraced = true,
            };
            if (await GuardAsync(() => TryPutAsync(request, token)).ConfigureAwait(false) is { } version)
            {
                _last = new(version, route, json);
                return true;
            }
        }

        return false;
    }

    /// <returns>Null if the route does not exist.</returns>
    private async Task<long?> TryPutAsync(RestRequest request, CancellationToken token)
    {
        try
        {
            return (await client.ReadAsync(request, ClientJson.Default.ScheduleChange, token).ConfigureAwait(false))
                .Version;
        }
        catch (TimeMachineException refusal) when (refusal.Code is RequestError.RouteNotFound or "E011")
        {
            return null;
        }
    }

    /// <summary>The record keeps its route from being deleted, so it moves to one that the code still needs.</summary>
    private async IAsyncEnumerable<string> RoutesAsync(Copy? last, [EnumeratorCancellation] CancellationToken token)
    {
        if (last is not null && (ownRoutes.Count == 0 || ownRoutes.Contains(last.Route)))
        {
            yield return last.Route;
        }

        var routes = await GuardAsync(() => client.Routes().ListAsync(token)
            .Take(DeclaredRequests.PageSize).Select(static route => route.Id).ToListAsync(token).AsTask())
            .ConfigureAwait(false);
        foreach (var id in ownRoutes.Intersect(routes).Union(routes))
        {
            yield return id;
        }
    }

    private sealed record Copy(long Version, string Route, string Json);
}
