using Orleans.Concurrency;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using ApiKey = TimeMachine.Core.Catalog.ApiKey;
using Database = TimeMachine.Core.Catalog.Database;
using Route = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Front;

/// <summary>Reads and restores backups. Uses <paramref name="time"/> only while the cluster's clock is
/// unknown.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class BackupGrain(
    INode node, IVNodes vnodes, ISystemGroup systemGroup, TimeProvider time) : Grain, IBackupGrain
{
    private const int RecordsPerPage = 1_000;

    /// <summary>A database or a key has up to 33 KB.</summary>
    private const int LongRecordsPerPage = 100;
    private const int BytesPerPage = 1024 * 1024;

    /// <summary>The simulator replaces it with a seeded source.</summary>
    public Func<RequestId> NewRequestId { get; init; } = RequestIds.Draw;

    public async Task<BackupReply> ReadAsync(string? database = null, string? cursor = null)
    {
        if (vnodes.Count is not (> 0 and var vnodeCount))
        {
            return Refused(ErrorCode.Unavailable);
        }

        if (database is not null && NameRules.Check("db", database) is { } error)
        {
            return new BackupReply { Error = error };
        }

        // A node that has just joined may not know the level yet. Its backup would then lack the schedules.
        if (vnodes.Level < FeatureLevel.Schedules && await systemGroup.RoutesAsync() is null)
        {
            return Refused(ErrorCode.Unavailable);
        }

        if (BackupCursor.Decode(cursor, vnodeCount, vnodes.Level >= FeatureLevel.Schedules) is not { } position)
        {
            return new BackupReply { Error = PageRules.BadCursor };
        }

        if (position.VNode < vnodeCount || position.VNode >= BackupCursor.FirstOfSchedules(vnodeCount))
        {
            return await new VNodePages(vnodes, database ?? "").ReadAsync(position);
        }

        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return Refused(ErrorCode.Unavailable);
        }

        return (position.VNode - vnodeCount) switch
        {
            0 => ReadDatabases(routes, database, position),
            1 => ReadKeys(routes, database, position),
            _ => ReadRoutes(routes, database, position),
        };
    }

    public async Task<RestoreReply> RestoreAsync(RestoreSpec page)
    {
        if (RestoreRules.Check(page) is { } invalid)
        {
            return new RestoreReply { Error = invalid };
        }

        if (vnodes.Count == 0 || await systemGroup.RoutesAsync() is not { } routes)
        {
            return new RestoreReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var restore = new JobRestore
        {
            Now = new UnixMs(node.ClusterTimeMs ?? time.GetUtcNow().ToUnixTimeMilliseconds()),
            ExpireBefore = new UnixMs(page.ExpireBeforeMs ?? 0),
            ReplacesCancelled = page.RestoresCancelled,
            Database = page.Database,
            Numbered = new LogIndex(page.Offset),
            VNodeCount = vnodes.Count,
            Routes = routes,
            Level = vnodes.Level,
            ChecksLimits = page.ChecksLimits && vnodes.Level >= FeatureLevel.GrowthLimits,
            StayedPaused = (page.StayedPaused ?? []).Select(static name => RouteKey.Of(name.Database, name.Id))
                .ToHashSet(),
        };
        if (page.Data.IsEmpty)
        {
            return await WriteJobsAsync(restore.RequestsForVersions(), 0);
        }

        var code = BackupPage.TryRead(page.Data, out var content);
        return code switch
        {
            ErrorCode.None when content!.HasLanes && vnodes.Level < FeatureLevel.Lanes =>
                new RestoreReply { Error = Replies.NeedsLevel("Jobs with lanes can be restored", FeatureLevel.Lanes) },
            ErrorCode.None when vnodes.Level < FeatureLevel.Doubts && content.HasDoubts =>
                new RestoreReply { Error = Replies.NeedsLevel("Jobs in doubt can be restored", FeatureLevel.Doubts) },
            ErrorCode.None when content.Kind == BackupKind.Jobs =>
                await WriteLanesAsync(restore.RequestsForLanes(content))
                    ?? await WriteJobsAsync(
                        restore.RequestsFor(content), content.CountJobs(page.Database), inTurn: content.HasLanes),
            ErrorCode.None when content.Kind == BackupKind.Schedules =>
                await WriteSchedulesAsync(restore.RequestsForSchedules(content)),
            ErrorCode.None => await WriteAllAsync(content!, restore, page.KeysExpireAtMs),
            _ => new RestoreReply { Error = PageProblems.OfBytes(code) },
        };
    }

    private static BackupReply Refused(ErrorCode code) => new() { Error = Replies.ErrorOf(code) };

    private static BackupReply ReadDatabases(RouteTable routes, string? database, BackupCursor position)
    {
        var records = routes.Databases.List()
            .Where(record => record.Revision.Value > 0 && (database is null || record.Name == database));
        var (page, next) = PageOf(records, static record => record.Name, position);
        return ReplyOf("databases", page.Count, BackupPage.Encode(page), routes, next);
    }

    /// <summary>A backup of a single database has no keys, because a key may also cover other databases.</summary>
    private static BackupReply ReadKeys(RouteTable routes, string? database, BackupCursor position)
    {
        IEnumerable<ApiKey> keys = database is null ? routes.Keys.ByName.Values : [];
        var (page, next) = PageOf(keys, static key => key.Name, position);
        return ReplyOf("keys", page.Count, BackupPage.Encode(page), routes, next);
    }

    private static (List<T> Page, BackupCursor Next) PageOf<T>(
        IEnumerable<T> records, Func<T, string> nameOf, BackupCursor position)
    {
        var after = System.Text.Encoding.UTF8.GetString(position.After.Span);
        var page = records.Where(record => string.CompareOrdinal(nameOf(record), after) > 0)
            .Take(LongRecordsPerPage).ToList();
        var next = page.Count == LongRecordsPerPage
            ? position with { After = System.Text.Encoding.UTF8.GetBytes(nameOf(page[^1])) }
            : new BackupCursor(position.VNode + 1, default);
        return (page, next);
    }

    private static BackupReply ReplyOf(
        string kind, int count, byte[] data, RouteTable routes, BackupCursor? next) => new()
        {
            Kind = kind,
            Count = count,
            Data = data,
            Offset = routes.Revision.Index.Value,
            LossTimesMs = [.. routes.Losses.TimesMs],
            Cursor = next?.Encode(),
        };

    private static BackupReply ReadRoutes(RouteTable routes, string? database, BackupCursor position)
    {
        var first = database is null ? default : RouteKey.Of(database, FirstId);
        if (!position.After.IsEmpty && !RouteKey.TryDecode(position.After.Span, out first))
        {
            return new BackupReply { Error = PageRules.BadCursor };
        }

        var (page, bytes) = (new List<Route>(), 0);
        BackupCursor? next = null;
        foreach (var route in routes.ListFrom(first, RecordsPerPage + 1))
        {
            if (database is not null && route.Key.Database != database)
            {
                break;
            }

            if (page.Count == RecordsPerPage || bytes > BytesPerPage)
            {
                next = position with { After = route.Key.Bytes.ToArray() };
                break;
            }

            page.Add(route);
            bytes += RouteCodec.BytesOf(route);
        }

        return ReplyOf("routes", page.Count, BackupPage.Encode(page), routes, next) with
        {
            ActiveRoutes =
            [
                .. page.Where(static route => !route.IsPaused)
                    .Select(static route => new RouteName(route.Key.Database, route.Key.Id)),
            ],
        };
    }

    /// <summary>Sorts before all ids. It is a control character, so it is not a valid id itself.</summary>
    private const string FirstId = "\u0001";

    /// <returns>Null unless the page is refused. Lanes do not count as restored jobs.</returns>
    private async Task<RestoreReply?> WriteLanesAsync(IReadOnlyList<KeyedCall> requests)
    {
        if (requests.Count == 0)
        {
            return null;
        }

        var error = vnodes.Level < FeatureLevel.LaneLimits
            ? Replies.NeedsLevel("The fixed limits of lanes can be restored", FeatureLevel.LaneLimits)
            : (await WriteJobsAsync(requests, requests.Count)).Error;
        return error is null ? null : new RestoreReply { Error = error };
    }

    private Task<RestoreReply> WriteSchedulesAsync(IReadOnlyList<KeyedCall> requests)
    {
        if (requests.FirstOrDefault(request => request.LevelNeeded > vnodes.Level) is not { } newer)
        {
            return WriteJobsAsync(requests, requests.Count);
        }

        var error = SchedulesGrain.CheckLevel(vnodes)
            ?? Replies.NeedsLevel("The schedules of this backup can be restored", newer.LevelNeeded);
        return Task.FromResult(new RestoreReply { Error = error });
    }

    private async Task<RestoreReply> WriteJobsAsync(
        IReadOnlyList<KeyedCall> requests, int jobCount, bool inTurn = false)
    {
        var bytes = requests.Sum(static request => (long)request.PayloadBytes);
        if (requests is [var first, ..] && !vnodes.MayBegin(first.Key.Database, requests.Count, bytes, out var afterMs))
        {
            return new RestoreReply { Error = Replies.Overloaded(afterMs) };
        }

        var calls = requests.Select(request => request with { RequestId = NewRequestId() }).ToList();
        var answers = await (inTurn ? vnodes.AskInTurnAsync(calls) : vnodes.AskAllAsync(calls));
        var restored = answers.Sum(static answer => answer.RestoredCount + (answer.IsNew ? 1 : 0));
        var failed = Array.FindIndex(answers, static answer => !answer.IsOk);
        return new RestoreReply
        {
            Error = failed < 0 ? null : Replies.ErrorOf(answers[failed]),
            RestoredCount = restored,
            SkippedCount = failed < 0 ? jobCount - restored : 0,
        };
    }

    private async Task<RestoreReply> WriteAllAsync(BackupPage page, JobRestore restore, long? keysExpireAtMs)
    {
        if (PageProblems.OfDatabases(page) is { } malformed)
        {
            return new RestoreReply { Error = malformed };
        }

        var wanted = page.Routes.Where(route => Wants(route.Key.Database)).ToList();
        var paused = wanted.Where(static route => route.IsPaused)
            .Select(static route => new RouteName(route.Key.Database, route.Key.Id)).ToList();
        var routes = wanted.Select(route => CommandOf(route, restore));
        var databases = page.Databases.Where(database => Wants(database.Name)).Select(CommandOf);
        var keys = page.Keys.Where(key => restore.Database is null && !key.IsExpired(restore.Now))
            .Select(key => CommandOf(key, keysExpireAtMs));
        SystemCommand[] commands = [.. routes, .. databases, .. keys];
        if (commands.FirstOrDefault(command => command.LevelNeeded > systemGroup.Level) is { } newer)
        {
            return new RestoreReply { Error = Replies.NeedsLevel("This backup can be restored", newer.LevelNeeded) };
        }

        var answers = await Task.WhenAll(commands.Select(systemGroup.AskAsync));
        var failed = Array.FindIndex(answers, static answer => !answer.IsOk && !IsKept(answer));
        return new RestoreReply
        {
            Error = failed < 0 ? null : Replies.ErrorOf(answers[failed]),
            RestoredCount = answers.Count(static answer => answer.IsOk),
            SkippedCount = answers.Count(IsKept),
            PausedRoutes = paused.Count == 0 ? null : paused,
        };

        static bool IsKept(JobAnswer answer) => answer.Code is ErrorCode.ApiKeyExists or ErrorCode.VersionMismatch;

        bool Wants(string database) => restore.Database is null || restore.Database == database;
    }

    private RestoreRoute CommandOf(Route route, JobRestore restore) => new()
    {
        RequestId = NewRequestId(),
        Route = route,
        NumbersFrom = restore.NumbersFrom,
        ChecksLimits = restore.ChecksLimits,
    };

    private CreateKey CommandOf(ApiKey key, long? expireAtMs)
    {
        var isShorter = expireAtMs is { } limitMs && (key.ExpiresAt == default || key.ExpiresAt.Value > limitMs);
        return new CreateKey
        {
            RequestId = NewRequestId(),
            ApiKey = isShorter ? key with { ExpiresAt = new UnixMs(expireAtMs!.Value) } : key,
        };
    }

    /// <summary>Limits that were set in this cluster are newer than those of the backup, and stay.</summary>
    private PutDatabase CommandOf(Database database) => new()
    {
        RequestId = NewRequestId(),
        Database = database,
        IfMatch = RequestIds.IfMatchOf(new RequestOptions { IfAbsent = true }),
    };
}
