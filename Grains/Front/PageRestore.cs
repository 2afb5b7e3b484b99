using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using ApiKey = TimeMachine.Core.Catalog.ApiKey;
using Database = TimeMachine.Core.Catalog.Database;
using Route = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Front;

/// <summary>Writes one page of a backup into the cluster.</summary>
internal sealed class PageRestore(
    IVNodes vnodes, ISystemGroup systemGroup, RestoreSpec spec, JobRestore restore, Func<RequestId> newRequestId)
{
    private readonly KeptRecords _kept = new(vnodes, systemGroup, newRequestId);

    public async Task<RestoreReply> WriteAsync()
    {
        if (spec.Data.IsEmpty)
        {
            var raised = await SendAsync(restore.RequestsForVersions());
            return new RestoreReply { Error = raised.Error, ChangedOffset = FindChangedOffset() };
        }

        var code = BackupPage.TryRead(spec.Data, out var page);
        return page?.Kind switch
        {
            null => new RestoreReply { Error = PageProblems.OfBytes(code) },
            BackupKind.Jobs => await WriteJobsAsync(page),
            BackupKind.Schedules => await WriteSchedulesAsync(page),
            _ => await WriteCatalogAsync(page),
        };
    }

    private static List<T>? NullIfEmpty<T>(IEnumerable<T> items) => items.ToList() is [_, ..] list ? list : null;

    /// <summary>A new cluster may have got API keys, so their creation does not count.</summary>
    private long FindChangedOffset()
    {
        var routes = restore.Routes;
        return routes.Keys.ByName.Values.Any(key => key.Revision == routes.Revision) ? 0 : routes.Revision.Index.Value;
    }

    private async Task<RestoreReply> WriteJobsAsync(BackupPage page)
    {
        var reads = restore.ReadsFor(page);
        var found = reads.Count == 0 ? [] : await vnodes.AskAllAsync(reads);
        if (Array.FindIndex(found, static one => !one.IsOk && one.Code != ErrorCode.JobNotFound) is >= 0 and var failed)
        {
            return new RestoreReply { Error = Replies.ErrorOf(found[failed]) };
        }

        var cancelled = reads.Where((_, at) => found[at].State == JobState.Cancelled).Select(static read => read.Key);
        var blocks = (restore with { Cancelled = cancelled.ToHashSet() }).RequestsFor(page);
        var areInDoubt = blocks.Select(JobRestore.IsInDoubt).ToList();
        var lanes = restore.RequestsForLanes(page);

        var ofLanes = lanes.Count > 0 ? await WriteLanesAsync(lanes) : new RestoreReply();
        if (!ofLanes.IsOk)
        {
            return ofLanes;
        }

        var written = await SendAsync(blocks, inTurn: page.HasLanes);
        var restoredCount = written.Answers.Sum(static answer => answer.RestoredCount);
        return ofLanes with
        {
            Error = written.Error,
            RestoredCount = restoredCount,
            InDoubtCount = written.Answers.Where((_, at) => areInDoubt[at]).Sum(static answer => answer.RestoredCount),
            SkippedCount = written.Error is null ? page.CountJobs(restore.Database) - restoredCount : 0,
        };
    }

    /// <summary>A vnode keeps no trace of an empty lane whose limits were removed. So in a cluster that is in use, the
    /// reply names each lane that gets limits.</summary>
    private async Task<RestoreReply> WriteLanesAsync(IReadOnlyList<ChangeLane> saved)
    {
        if (spec.IsNewCluster)
        {
            return new RestoreReply { Error = (await SendAsync(saved)).Error };
        }

        var reads = saved.Select(static lane => new GetLane { Key = lane.Key }).ToList();
        var (missing, different) = (new List<ChangeLane>(), new List<ChangeLane>());
        foreach (var (lane, read, answer) in saved.Zip(reads, await vnodes.AskAllAsync(reads)))
        {
            if (answer.BodyOf(read) is not { } present)
            {
                return new RestoreReply { Error = Replies.ErrorOf(answer) };
            }

            if (!restore.Decisions.Keeps(present))
            {
                missing.Add(lane);
            }
            else if (!present.IsFixed || present.Terms != lane.Terms)
            {
                different.Add(lane);
            }
        }

        return new RestoreReply
        {
            Error = missing.Count > 0 ? (await SendAsync(missing)).Error : null,
            RestoredLanes = NullIfEmpty(missing.Select(static lane => KeptRecords.NameOf(lane.Key))),
            DifferentLanes = NullIfEmpty(different.Select(static lane => KeptRecords.NameOf(lane.Key))),
        };
    }

    private async Task<RestoreReply> WriteSchedulesAsync(BackupPage page)
    {
        var requests = restore.RequestsForSchedules(page);

        var written = await SendAsync(requests);
        var byIsNew = restore.SchedulesOf(page).Zip(written.Answers)
            .Where(static pair => KeptRecords.IsShown(pair.First.Key))
            .ToLookup(static pair => pair.Second.IsNew, static pair => pair.First);
        var paused = byIsNew[true]
            .Where(saved => restore.Decisions.Pauses(saved.Row) && saved.Row.State == ScheduleState.Active);
        return WithKept(new RestoreReply
        {
            Error = written.Error ?? await _kept.CompareAsync(byIsNew[false]),
            RestoredCount = byIsNew[true].Count(),
            SkippedCount = written.Error is null ? byIsNew[false].Count() : 0,
            Paused = NullIfEmpty(paused.Select(static saved => KeptRecords.NameOf(saved.Key))),
        });
    }

    private async Task<RestoreReply> WriteCatalogAsync(BackupPage page)
    {
        if (PageProblems.OfDatabases(page) is { } malformed)
        {
            return new RestoreReply { Error = malformed };
        }

        var routes = page.Routes.Where(route => restore.Wants(route.Key.Database)).ToList();
        var byStays = routes.ToLookup(
            route => !spec.ReplacesRoutes && restore.Decisions.FindKept(route.Key) is not null);
        var databases = page.Databases.Where(database => restore.Wants(database.Name)).Select(CommandOf);
        var keys = page.Keys.Where(key => restore.Database is null && !key.IsExpired(restore.Now)).Select(CommandOf);
        SystemCommand[] commands = [.. byStays[false].Select(CommandOf), .. databases, .. keys];
        if (commands.FirstOrDefault(command => command.LevelNeeded > systemGroup.Level) is { } newer)
        {
            return new RestoreReply { Error = Replies.NeedsLevel("This backup can be restored", newer.LevelNeeded) };
        }

        var answers = await Task.WhenAll(commands.Select(systemGroup.AskAsync));
        var failed = Array.FindIndex(answers, static answer => !answer.IsOk && !IsKept(answer));
        var paused = byStays[false].Where(static route => !route.IsPaused);
        return WithKept(new RestoreReply
        {
            Error = failed < 0
                ? await _kept.CompareAsync(byStays[true], restore.Decisions)
                : Replies.ErrorOf(answers[failed]),
            RestoredCount = answers.Count(static answer => answer.IsOk),
            SkippedCount = answers.Count(IsKept) + byStays[true].Count(),
            Paused = NullIfEmpty(paused.Select(static route => KeptRecords.NameOf(route.Key))),
            PausedRoutes = NullIfEmpty(routes.Where(static route => route.IsPaused)
                .Select(static route => new RouteName(route.Key.Database, route.Key.Id))),
        });

        static bool IsKept(JobAnswer answer) => answer.Code is ErrorCode.ApiKeyExists or ErrorCode.VersionMismatch;
    }

    private RestoreReply WithKept(RestoreReply reply) =>
        reply with { PausedAgain = NullIfEmpty(_kept.PausedAgain), Different = NullIfEmpty(_kept.Different) };

    private async Task<(JobAnswer[] Answers, ErrorReply? Error)> SendAsync(
        IReadOnlyList<KeyedCall> requests, bool inTurn = false)
    {
        var bytes = requests.Sum(static request => (long)request.PayloadBytes);
        if (requests is [var first, ..] && !vnodes.MayBegin(first.Key.Database, requests.Count, bytes, out var afterMs))
        {
            return ([], Replies.Overloaded(afterMs));
        }

        var calls = requests.Select(request => request with { RequestId = newRequestId() }).ToList();
        var answers = await (inTurn ? vnodes.AskInTurnAsync(calls) : vnodes.AskAllAsync(calls));
        var failed = Array.FindIndex(answers, static answer => !answer.IsOk);
        return (answers, failed < 0 ? null : Replies.ErrorOf(answers[failed]));
    }

    /// <summary>The command keeps the lower creation number, by which a repair's stand-in is recognized.</summary>
    private RestoreRoute CommandOf(Route route) => new()
    {
        RequestId = newRequestId(),
        Route = restore.Decisions.RouteOf(route, systemGroup.Level) with
        {
            Created = restore.Routes.TryGet(route.Key, out var present) && present.IsStandIn
                ? Route.CreatedBeforeAll
                : route.Created,
        },
        NumbersFrom = restore.NumbersFrom,
        ChecksLimits = restore.ChecksLimits,
    };

    private CreateKey CommandOf(ApiKey key)
    {
        var expireAtMs = spec.KeysExpireAtMs;
        var isShorter = expireAtMs is { } limitMs && (key.ExpiresAt == default || key.ExpiresAt.Value > limitMs);
        return new CreateKey
        {
            RequestId = newRequestId(),
            ApiKey = isShorter ? key with { ExpiresAt = new UnixMs(expireAtMs!.Value) } : key,
        };
    }

    /// <summary>Limits that were set in this cluster are newer than those of the backup, and stay.</summary>
    private PutDatabase CommandOf(Database database) => new()
    {
        RequestId = newRequestId(),
        Database = database,
        IfMatch = RequestIds.IfMatchOf(new RequestOptions { IfAbsent = true }),
    };
}
