using System.Text;

namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Keeps an application's record as the meta of a schedule that never runs. Unlike a job, a schedule is out of
/// reach of retention and bulk operations. Each change names the version that it replaces.</summary>
/// <remarks>Each method throws <see cref="NoRecordException"/> if another try would not help, and
/// <see cref="RefusedException"/> for any other error.</remarks>
/// <param name="grains">The cluster.</param>
/// <param name="database">The application's database.</param>
/// <param name="application">The id of the record.</param>
/// <param name="ownRoutes">A schedule needs a route. These are tried first.</param>
internal sealed class RecordStore(
    IGrainFactory grains, string database, string application, IReadOnlyList<string> ownRoutes)
{
    /// <summary>After losing against this many other changes, a call fails with a transient error.</summary>
    public const int TriesMax = 50;

    /// <summary>A new schedule needs a time in the future, and this is the last day that it may have.</summary>
    private static readonly ScheduleTiming Never = new() { Dates = ["2399-12-31T00:00:00"] };

    private Copy? _last;

    /// <summary>Whether the record existed at the last call.</summary>
    public bool Exists => _last is not null;

    /// <summary>The record as it was last read or written; an empty one if none is stored.</summary>
    public DeclarationRecord Last => DeclarationRecord.Parse(_last?.Json);

    private ISchedulesGrain Records => grains.Schedules(database, ReservedNames.Declarations);

    public static RefusedException Contended() => new(
        new ErrorReply(ErrorCodes.Overloaded, "Other instances keep changing the record of the declarations."));

    /// <summary>Reads the records of a database, by their names. It leaves out those that cannot be understood.
    /// </summary>
    public static Task<Dictionary<string, DeclarationRecord>> ReadAllAsync(IGrainFactory grains, string database) =>
        ReadAllAsync(grains, database, RecordsOf);

    /// <summary>Returns the records of a page that can be understood.</summary>
    public static IEnumerable<(string Name, DeclarationRecord Record)> RecordsOf(SchedulePage page) =>
        from stored in page.Schedules
        let record = DeclarationRecord.TryParse(JsonOf(stored))
        where record is { Format: DeclarationRecord.KnownFormat }
        select (stored.Spec.Id, record);

    /// <returns>An empty record if none is stored.</returns>
    public async Task<DeclarationRecord> ReadAsync()
    {
        var reply = await Records.GetAsync(application);
        var stored = reply.Error?.Code == ErrorCodes.ScheduleNotFound ? null : RefusedException.Unless(reply).Schedule;
        _last = stored is null ? null : new(stored.Version, stored.Spec.Route, JsonOf(stored));
        return Last;
    }

    /// <summary>Reads the records of the database's other applications, by their names. One that cannot be understood
    /// may declare anything, so it is an error.</summary>
    public Task<Dictionary<string, DeclarationRecord>> ReadOthersAsync() => ReadAllAsync(grains, database, page =>
        from stored in page.Schedules
        where stored.Spec.Id != application
        select (stored.Spec.Id, DeclarationRecord.Parse(JsonOf(stored))));

    /// <inheritdoc cref="ReadAllAsync(IGrainFactory, string)"/>
    public Task<Dictionary<string, DeclarationRecord>> ReadAllAsync() => ReadAllAsync(grains, database);

    /// <summary>Changes the record as it was last read. After another instance's change, it reads it and tries again.
    /// </summary>
    /// <returns>The new record; null if the database has no route for it.</returns>
    public async Task<DeclarationRecord?> UpdateAsync(Action<DeclarationRecord> change)
    {
        for (var tries = 0; tries < TriesMax; tries++)
        {
            var record = Last;
            change(record);
            var json = JsonSerializer.Serialize(record, RecordJson.Default.DeclarationRecord);
            try
            {
                return json == _last?.Json || await WriteAsync(json) ? record : null;
            }
            catch (RefusedException refusal) when (refusal.Error.Code == ErrorCodes.VersionMismatch)
            {
                await ReadAsync();
            }
        }

        throw Contended();
    }

    private static async Task<Dictionary<string, DeclarationRecord>> ReadAllAsync(
        IGrainFactory grains, string database, Func<SchedulePage, IEnumerable<(string, DeclarationRecord)>> recordsOf)
    {
        var all = new Dictionary<string, DeclarationRecord>();
        var query = new PageQuery();
        do
        {
            var page = await grains.Schedules(database, ReservedNames.Declarations).ListAsync(query);
            foreach (var (name, record) in recordsOf(RefusedException.Unless(page)))
            {
                all[name] = record;
            }

            query = query with { Cursor = page.Cursor };
        }
        while (query.Cursor is not null);

        return all;
    }

    private static string JsonOf(Schedule stored) => Encoding.UTF8.GetString(stored.Spec.Meta.Span);

    private async Task<bool> WriteAsync(string json)
    {
        var meta = Encoding.UTF8.GetBytes(json);
        if (meta.Length > Limits.MetaBytesMax)
        {
            throw new NoRecordException("The record would exceed 256 KiB. Create some schedules with RepeatAsync.");
        }

        var condition = new RequestOptions { IfAbsent = _last is null, IfVersion = _last?.Version };
        await foreach (var route in RoutesAsync())
        {
            var reply = await Records.PutAsync(
                new ScheduleSpec { Id = application, Route = route, Meta = meta, Timing = Never }, condition);
            if (reply.Error is { } full
                && ErrorMessages.StatusOf(full.Code) == StatusCodes.Status507InsufficientStorage)
            {
                throw new NoRecordException(full.Message);
            }

            if (reply.Error?.Code is not (ErrorCodes.RouteNotFound or ErrorCodes.RouteDeleted))
            {
                _last = new(RefusedException.Unless(reply).Version, route, json);
                return true;
            }
        }

        return false;
    }

    /// <summary>The record keeps its route from being deleted, so it moves to one that the code still needs.</summary>
    private async IAsyncEnumerable<string> RoutesAsync()
    {
        if (_last is not null && (ownRoutes.Count == 0 || ownRoutes.Contains(_last.Route)))
        {
            yield return _last.Route;
        }

        var page = await grains.Routes(database).ListAsync(new PageQuery { Limit = Limits.PageItemsMax });
        var routes = RefusedException.Unless(page).Routes.Select(static route => route.Id).ToList();
        foreach (var id in ownRoutes.Intersect(routes).Union(routes))
        {
            yield return id;
        }
    }

    private sealed record Copy(long Version, string Route, string Json);
}
