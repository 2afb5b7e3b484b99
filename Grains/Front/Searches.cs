using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Grains.Forecasts;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Runs a node's searches. Each asks all vnodes, so their number is limited, and one database cannot use the
/// whole limit. Thread-safe.</summary>
internal sealed class Searches(IVNodes vnodes, TimeProvider time)
{
    private static readonly TimeSpan CheckTime = TimeSpan.FromSeconds(5);

    /// <summary>Further searches of a database are refused with Overloaded.</summary>
    private const int PerDatabaseMax = 16;

    /// <summary>Above this number, only a database without an open search may begin one.</summary>
    private const int SharedMax = 64;

    private const int OpenMax = 256;

    /// <summary>A search of all databases counts against the limits of this name.</summary>
    private const string AllDatabases = "(all)";

    private readonly List<(string Database, bool IsUrgent)> _open = [];
    private readonly Lock _gate = new();

    /// <summary>Returns the converter for the jobs of one response.</summary>
    public JobOpenings NewOpenings() => new(vnodes.KnownRoutes, time);

    /// <summary>Runs a search, or returns a reply with the reason why it was refused.</summary>
    /// <param name="database">The name that the client has sent.</param>
    /// <param name="invalid">The error in the other arguments, if there is one.</param>
    /// <param name="run">The search.</param>
    /// <param name="isUrgent">Whether it is counted separately from the database's other searches.</param>
    public async Task<T> RunAsync<T>(
        string database, ErrorReply? invalid, Func<VNodeSearch, Task<T>> run, bool isUrgent = false)
        where T : Reply, new()
    {
        if ((NameRules.Check("db", database) ?? invalid) is { } error)
        {
            return new T { Error = error };
        }

        var isServed = vnodes.Count > 0;
        if (!isServed || !TryBegin((database, isUrgent)))
        {
            return new T { Error = Replies.ErrorOf(isServed ? ErrorCode.Overloaded : ErrorCode.Unavailable) };
        }

        try
        {
            return await run(new VNodeSearch(vnodes, time));
        }
        catch (QueryRefusedException refused)
        {
            return new T { Error = Replies.ErrorOf(refused.Code) };
        }
        finally
        {
            lock (_gate)
            {
                _open.Remove((database, isUrgent));
            }
        }
    }

    /// <summary>Reads a page of the collections or the routes that have jobs.</summary>
    public Task<JobGroupPage> CountGroupsAsync(string database, QueryKind kind, PageQuery query)
    {
        var after = "";
        var error = PageRules.Check(query) ?? (NameCursor.TryRead(query, out after) ? null : PageRules.BadCursor);
        return RunAsync(database, error, async search =>
        {
            var all = new JobFilter { Database = database };
            var (groups, next) =
                await search.CountGroupsAsync(new VNodeQuery(kind, all) { AfterName = after, Limit = query.Limit });
            return new JobGroupPage
            {
                Groups = [.. groups.Select(SearchMapper.GroupOf)],
                Cursor = next is null ? null : NameCursor.Of(next),
            };
        });
    }

    /// <summary>Reads a page of the databases that have dead or unknown jobs, and counts only those jobs.</summary>
    public Task<JobGroupPage> CountUndecidedAsync(PageQuery query) =>
        vnodes.Count > 0 && vnodes.Level < FeatureLevel.Undecided
            ? Task.FromResult(new JobGroupPage
            {
                Error = Replies.NeedsLevel("The databases with dead jobs can be listed", FeatureLevel.Undecided),
            })
            : CountGroupsAsync(AllDatabases, QueryKind.Undecided, query);

    /// <inheritdoc cref="ISearchGrain.ListAllLanesAsync"/>
    public Task<LanesReply> ListAllLanesAsync(string database, PageQuery query) =>
        RunAsync(database, PageRules.Check(query), async _ =>
        {
            if (vnodes.Level < FeatureLevel.LanePages)
            {
                return new LanesReply { Error = Replies.NeedsLevel("All lanes can be listed", FeatureLevel.LanePages) };
            }

            var cursor = query.Cursor is { } text
                ? ListCursor.Decode(text, database, collection: "", vnodes.Count)
                : new ListCursor(0, default);
            if (cursor is null)
            {
                return new LanesReply { Error = PageRules.BadCursor };
            }

            var call = new ListLanesByKey { Range = new ListRange(database, Collection: "") { After = cursor.After } };
            var (lanes, next, code) = await new JobLister(vnodes).ReadAsync(call, query.Limit, cursor.VNode);
            if (code != ErrorCode.None)
            {
                throw new QueryRefusedException(code);
            }

            var now = new UnixMs(time.GetUtcNow().ToUnixTimeMilliseconds());
            return new LanesReply
            {
                Lanes = [.. lanes.Select(lane => LaneMapper.SummaryOf(lane, now))],
                Cursor = next?.Encode(),
            };
        });

    /// <inheritdoc cref="ISearchGrain.ForecastAsync"/>
    public Task<ForecastReply> ForecastAsync(string database, ForecastSpec spec) =>
        RunAsync(database, ForecastRules.Check(spec), async search =>
        {
            var isUnknown = spec.Route is { } id
                && vnodes.KnownRoutes?.TryGet(RouteKey.Of(database, id), out _) != true;
            if (isUnknown && !await vnodes.ConfirmRoutesAsync())
            {
                throw new QueryRefusedException(ErrorCode.Unavailable);
            }

            var routes = vnodes.KnownRoutes ?? throw new QueryRefusedException(ErrorCode.Unavailable);
            var now = new UnixMs(time.GetUtcNow().ToUnixTimeMilliseconds());
            return await new Forecaster(database, routes, vnodes.Count, now).RunAsync(spec, search);
        });

    /// <summary>Returns null if each vnode has confirmed that a database has no unfinished, dead or unknown job;
    /// otherwise the error.</summary>
    public async Task<ErrorReply?> CheckNoJobsAsync(string database)
    {
        var states = StateSet.Unfinished.With(JobState.Dead).With(JobState.Unknown);
        var open = new JobFilter { Database = database, States = states };
        var reply = await RunAsync(database, invalid: null, async search =>
        {
            var parts = await search.CountAsync(new VNodeQuery(QueryKind.Count, open), CheckTime, enough: 1);
            if (parts.Any(static part => part.Counts.Sum() > 0))
            {
                throw new QueryRefusedException(ErrorCode.DatabaseInUse);
            }

            var isExact = parts.All(static part => part.IsExact);
            return isExact ? new CountReply() : throw new QueryRefusedException(ErrorCode.Overloaded);
        });
        return reply.Error;
    }

    private bool TryBegin((string Database, bool IsUrgent) owner)
    {
        lock (_gate)
        {
            var ownCount = _open.Count(open => open == owner);
            if (ownCount >= PerDatabaseMax || _open.Count >= (ownCount == 0 ? OpenMax : SharedMax))
            {
                return false;
            }

            _open.Add(owner);
            return true;
        }
    }
}
