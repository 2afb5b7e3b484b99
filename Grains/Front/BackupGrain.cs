using Orleans.Concurrency;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using ApiKey = TimeMachine.Core.Catalog.ApiKey;
using Route = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Front;

/// <summary>Reads and restores backups. Uses <paramref name="time"/> only while the cluster's clock is
/// unknown.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class BackupGrain(
    INode node, IVNodes vnodes, ISystemGroup systemGroup, TimeProvider time, RestoreNote? restores = null)
    : Grain, IBackupGrain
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

        if (BackupCursor.Decode(cursor, vnodeCount) is not { } position)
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
        if ((RestoreRules.Check(page) ?? Replies.OfFirstStart(vnodes.FirstStartWait, "restore")) is { } invalid)
        {
            return new RestoreReply { Error = invalid };
        }

        if (vnodes.Count == 0 || await systemGroup.RoutesAsync() is not { } routes)
        {
            return new RestoreReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        if (!page.Data.IsEmpty)
        {
            restores?.NotePage(page.IsNewCluster);
        }

        var restore = new JobRestore
        {
            Case = CaseOf(page),
            MayHaveOtherRoutes = !page.IsNewCluster,
            Now = new UnixMs(node.ClusterTimeMs ?? time.GetUtcNow().ToUnixTimeMilliseconds()),
            ExpireBefore = new UnixMs(page.ExpireBeforeMs ?? 0),
            ReplacesCancelled = page.RestoresCancelled,
            Database = page.Database,
            Numbered = new LogIndex(page.Offset),
            VNodeCount = vnodes.Count,
            Routes = routes,
            ChecksLimits = page.ChecksLimits,
            StayedPaused = (page.StayedPaused ?? []).Select(static name => RouteKey.Of(name.Database, name.Id))
                .ToHashSet(),
        };
        return await new PageRestore(vnodes, systemGroup, page, restore, NewRequestId).WriteAsync();
    }

    private static RestoreCase CaseOf(RestoreSpec page) => page switch
    {
        { HasStayedStopped: true } => RestoreCase.StayedStopped,
        { IsNewCluster: true } => RestoreCase.NewCluster,
        _ => RestoreCase.InUse,
    };

    private static BackupReply Refused(ErrorCode code) => new() { Error = Replies.ErrorOf(code) };

    private static BackupReply ReadDatabases(RouteTable routes, string? database, BackupCursor position)
    {
        var (page, next) = PageOf(
            after => (database is null ? routes.Databases.List(after) : [routes.Databases.Of(database)])
                .Where(static record => record.Revision.Value > 0),
            static record => record.Name,
            position);
        return ReplyOf("databases", page.Count, BackupPage.Encode(page), routes, next);
    }

    /// <summary>A backup of a single database has no keys, because a key may also cover other databases.</summary>
    private static BackupReply ReadKeys(RouteTable routes, string? database, BackupCursor position)
    {
        var (page, next) = PageOf<ApiKey>(
            after => database is null ? routes.Keys.ByName.After(after).Select(static entry => entry.Value) : [],
            static key => key.Name,
            position);
        return ReplyOf("keys", page.Count, BackupPage.Encode(page), routes, next);
    }

    private static (List<T> Page, BackupCursor Next) PageOf<T>(
        Func<string, IEnumerable<T>> readAfter, Func<T, string> nameOf, BackupCursor position)
    {
        var after = System.Text.Encoding.UTF8.GetString(position.After.Span);
        var page = readAfter(after).Take(LongRecordsPerPage).ToList();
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

            page.Add(route with { IsPausedByRestore = false });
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
}
