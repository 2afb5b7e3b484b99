using System.Text;
using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints.Routes;
using TimeMachine.Api.Endpoints.Schedules;

namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Reads and writes declared routes and schedules, whatever fields they have. A write needs the same scope as
/// the operation that it stands for.</summary>
/// <remarks>Each method throws <see cref="RefusedException"/> for an error that it does not name.</remarks>
internal sealed class DeclaredCalls(IGrainFactory grains, string database, Caller caller, DeclarationReport report)
{
    /// <summary>So many calls of one request are open at a time.</summary>
    public const int CallsMax = 32;

    /// <summary>Adds the name of the declaration to an error.</summary>
    public ErrorReply Explain(DeclaredKey key, ErrorReply error) =>
        error with { Message = $"The {key.Name} could not be declared in the database '{database}'. {error.Message}" };

    /// <summary>Reads those that exist.</summary>
    public async Task<Dictionary<DeclaredKey, StoredState>> ReadAsync(IEnumerable<DeclaredKey> keys)
    {
        var wanted = keys.ToHashSet();
        var found = wanted.Count(static key => key.IsRoute) > CallsMax ? await ListRoutesAsync(wanted) : [];
        foreach (var some in wanted.Except(found.Keys).Chunk(CallsMax).ToList())
        {
            var states = await Task.WhenAll(some.Select(key => StoredState.ReadAsync(grains, database, key)));
            foreach (var (key, stored) in some.Zip(states).Where(static one => one.Second is not null))
            {
                found[key] = stored!;
            }
        }

        return found;
    }

    /// <returns>The new version; null if a schedule was not created because all of its times have passed.</returns>
    public async Task<long?> CreateAsync(DeclaredKey key, JsonFields fields)
    {
        var absent = new RequestOptions { IfAbsent = true };
        Require(key);
        if (key.IsRoute)
        {
            ThrowIfAny(Read<RoutePatchRequest>(fields).Check(key.Id, out var route));
            return VersionOf(key, await grains.Routes(database).PutAsync(route, absent));
        }

        ThrowIfAny(Read<ScheduleSpecRequest>(fields).Check(key.Id, out var schedule));
        var reply = await grains.Schedules(database, key.Collection).PutAsync(schedule, absent);
        if (reply.Error?.Details.GetValueOrDefault("reason") == ScheduleRules.NoFutureTime)
        {
            report.Warn($"The {key.Name} was not created, because it has no time in the future.");
            return null;
        }

        return VersionOf(key, reply);
    }

    /// <returns>The new version.</returns>
    public async Task<long> PatchAsync(DeclaredKey key, JsonFields fields, long? ifVersion)
    {
        var options = new RequestOptions { IfVersion = ifVersion };
        Require(key);
        if (key.IsRoute)
        {
            var ofRoute = Read<RoutePatchRequest>(fields);
            ThrowIfAny(ofRoute.Check(key.Id, out var route));
            return VersionOf(key, await grains.Routes(database).PatchAsync(route, ofRoute.Given, options));
        }

        var patch = Read<SchedulePatchRequest>(fields);
        ThrowIfAny(patch.Check(key.Id, out var schedule));
        var schedules = grains.Schedules(database, key.Collection);
        return VersionOf(key, await schedules.PatchAsync(schedule, patch.Given, options));
    }

    /// <returns>The new version.</returns>
    public async Task<long> ResumeAsync(DeclaredKey schedule, long ifVersion) =>
        VersionOf(schedule, await SchedulesOf(schedule).ResumeAsync(schedule.Id, new() { IfVersion = ifVersion }));

    /// <returns>The new version.</returns>
    public async Task<long> PauseAsync(DeclaredKey schedule, long ifVersion) => RefusedException.Unless(
        await SchedulesOf(schedule).PauseAsync(schedule.Id, new() { IfVersion = ifVersion })).Version;

    public async Task DeleteAsync(DeclaredKey schedule, long ifVersion)
    {
        var reply = await SchedulesOf(schedule).DeleteAsync(schedule.Id, new() { IfVersion = ifVersion });
        ThrowIfAny(reply.Error?.Code == ErrorCodes.ScheduleNotFound ? null : reply.Error);
    }

    /// <summary>Cancels the waiting jobs that a schedule has created since a time, apart from manual runs.</summary>
    public async Task CancelJobsAsync(DeclaredKey schedule, long sinceMs)
    {
        var jobs = grains.Jobs(database, schedule.Collection);
        var query = new PageQuery();
        var waiting = new JobSelector
        {
            Collection = schedule.Collection,
            IdPrefix = $"{{{schedule.Id}}}@",
            States = [JobStatus.Scheduled, JobStatus.Retrying],
        };
        do
        {
            var page = RefusedException.Unless(await grains.Search(database).FindAsync(waiting, query));
            foreach (var job in page.Jobs.Where(job => job.CreatedAtMs >= sinceMs && !IsManual(job)))
            {
                var reply = await jobs.DeleteAsync(job.Id, new() { IfVersion = job.Version });

                // A final refusal means that the job has begun, ended or been changed meanwhile.
                ThrowIfAny(reply.Error is { } error && !new RefusedException(error).IsFinal ? error : null);
            }

            query = query with { Cursor = page.Cursor };
        }
        while (query.Cursor is not null);

        bool IsManual(Job job) => job.Id.StartsWith(waiting.IdPrefix + "run-", StringComparison.Ordinal);
    }

    private static T Read<T>(JsonFields fields) =>
        (T?)StrictJson.Read(Encoding.UTF8.GetBytes(fields.ToJson()), typeof(T), out var refusal)
            ?? throw new RefusedException(refusal!);

    private static void ThrowIfAny(ErrorReply? error)
    {
        if (error is not null)
        {
            throw new RefusedException(error);
        }
    }

    /// <summary>Each read of a route waits for the system group, so one page is cheaper than many reads.</summary>
    private async Task<Dictionary<DeclaredKey, StoredState>> ListRoutesAsync(HashSet<DeclaredKey> wanted)
    {
        var page = await grains.Routes(database).ListAsync(new PageQuery { Limit = Limits.PageItemsMax });
        return RefusedException.Unless(page).Routes
            .Where(route => wanted.Contains(DeclaredKey.OfRoute(route.Id)))
            .ToDictionary(static route => DeclaredKey.OfRoute(route.Id), StoredState.Of);
    }

    private ISchedulesGrain SchedulesOf(DeclaredKey schedule)
    {
        Require(schedule);
        return grains.Schedules(database, schedule.Collection);
    }

    private void Require(DeclaredKey key)
    {
        var scope = KeyScope.Of(key.IsRoute ? ApiScope.Admin : ApiScope.Write, database);
        ThrowIfAny(caller.Allows(scope) ? null : caller.RefusalFor(scope));
    }

    private long VersionOf(DeclaredKey key, RouteReply reply)
    {
        RefusedException.Unless(reply);
        report.HasWrittenRoute = true;
        report.Warn(key, (MayRead() ? reply : StoredWarnings.Hide(reply)).Warning);
        return reply.Version;
    }

    private long VersionOf(DeclaredKey key, ScheduleReply reply)
    {
        RefusedException.Unless(reply);
        report.Warn(key, MayRead() ? reply.Schedule?.Warning : null);
        return reply.Version;
    }

    private bool MayRead() => caller.Allows(KeyScope.Of(ApiScope.Read, database));
}
