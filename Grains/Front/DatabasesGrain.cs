using System.IO.Hashing;
using Orleans.Concurrency;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using Database = TimeMachine.Grains.Interfaces.Database;

namespace TimeMachine.Grains.Front;

/// <summary>Validates the records of databases, and stores them in the system group.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class DatabasesGrain(ISystemGroup systemGroup, Searches searches, NodeServiceOptions node)
    : Grain, IDatabasesGrain
{
    private string Fingerprint => field ??= ClusterFingerprint.Of(node);

    public async Task<DatabaseReply> GetAsync(string name)
    {
        if (NameRules.Check("db", name) is { } error)
        {
            return new DatabaseReply { Error = error, Name = name ?? "" };
        }

        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return new DatabaseReply { Error = Replies.ErrorOf(ErrorCode.Unavailable), Name = name };
        }

        var use = await systemGroup.UseAsync(name);
        var database = DatabaseOf(routes.Databases, routes.Databases.Of(name)) with
        {
            JobCount = use.Jobs,
            JobBytes = use.Bytes,
            Fingerprint = Fingerprint,
        };
        return new DatabaseReply { Name = name, Version = database.Version, Database = database };
    }

    public async Task<DatabasePage> ListAsync(PageQuery query, bool limitsBodies = false)
    {
        if (PageRules.Check(query) is { } error)
        {
            return new DatabasePage { Error = error };
        }

        if (!NameCursor.TryRead(query, out var after))
        {
            return new DatabasePage { Error = PageRules.BadCursor };
        }

        if (await systemGroup.RoutesAsync() is not { Databases: var databases })
        {
            return new DatabasePage { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var rest = databases.List(after).Where(record => !limitsBodies || record.RequestBytesMax is not null);
        var (page, cursor) = NameCursor.Cut(rest, query.Limit, static record => record.Name);
        return new DatabasePage
        {
            Databases = [.. page.Select(record => DatabaseOf(databases, record))],
            Cursor = cursor,
        };
    }

    public async Task<DatabasePage> ListUndecidedAsync(PageQuery query)
    {
        if (await systemGroup.RoutesAsync() is not { Databases: var databases })
        {
            return new DatabasePage { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var page = await searches.CountUndecidedAsync(query);
        var listed = page.Groups.Select(group => DatabaseOf(databases, databases.Of(group.Name)) with
        {
            DeadCount = group.States[JobStatus.Dead],
            UnknownCount = group.States[JobStatus.Unknown],
        });
        return new DatabasePage { Error = page.Error, Databases = [.. listed], Cursor = page.Cursor };
    }

    public async Task<DatabaseReply> PutAsync(DatabaseSpec database, RequestOptions? options = null)
    {
        var error = RequestRules.Check(options) ?? DatabaseRules.Check(database)
            ?? DatabaseMapper.CheckMaxima(database, node.DatabaseMaxima.ToDefaults());
        if (error is not null)
        {
            return new DatabaseReply { Error = error, Name = database?.Name ?? "" };
        }

        var record = DatabaseMapper.RecordOf(database);
        var writer = new ByteWriter();
        DatabaseCodec.Write(writer, record);
        var hash = XxHash64.HashToUInt64(writer.Written);
        var dropped = DroppedSettings.IsBlind(options) ? await FindDroppedAsync(DatabaseMapper.SpecOf(record)) : null;
        var answer = await systemGroup.AskAsync(new PutDatabase
        {
            RequestId = RequestIds.RequestIdOf(options, hash, options?.VersionTry ?? 0, "database", "put", record.Name),
            Database = record,
            IfMatch = RequestIds.IfMatchOf(options),
        });
        return new DatabaseReply
        {
            Error = Replies.CatalogErrorOf(answer),
            Name = record.Name,
            Version = answer.Version.Value,
            IsNew = answer.IsNew,
            Warning = answer.IsOk ? dropped : null,
        };
    }

    public async Task<DatabaseReply> DeleteAsync(string name, RequestOptions? options = null)
    {
        var error = RequestRules.Check(options) ?? NameRules.Check("db", name);
        if (error is not null)
        {
            return new DatabaseReply { Error = error, Name = name ?? "" };
        }

        // Jobs and schedules can outlive a route that was deleted by force. The command itself checks the routes.
        // The usage includes schedules, but leaves out vnodes that do not respond. The search needs all of them.
        var isInUse = (await systemGroup.UseAsync(name)).Jobs > 0;
        error = isInUse ? Replies.ErrorOf(ErrorCode.DatabaseInUse) : await searches.CheckNoJobsAsync(name);
        if (error is not null)
        {
            return new DatabaseReply { Error = error, Name = name };
        }

        var answer = await systemGroup.AskAsync(new DeleteDatabase
        {
            RequestId = RequestIds.RequestIdOf(options, 0, options?.VersionTry ?? 0, "database", "delete", name),
            Name = name,
            IfMatch = RequestIds.IfMatchOf(options),
        });
        return new DatabaseReply { Error = Replies.ErrorOf(answer), Name = name };
    }

    private async Task<string?> FindDroppedAsync(DatabaseSpec next)
    {
        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return null;
        }

        var old = DatabaseMapper.SpecOf(routes.Databases.Of(next.Name));
        return TimingWarnings.Join(DroppedSettings.OfPut(old, next), DroppedSettings.OfParts(old, next));
    }

    private Database DatabaseOf(DatabaseTable databases, Core.Catalog.Database record) =>
        new(
            DatabaseMapper.SpecOf(record),
            DatabaseMapper.EffectiveOf(record, node.DatabaseDefaults.ToDefaults(node.DatabaseMaxima)))
        {
            Version = record.Revision.Value,
            RouteCount = databases.RoutesOf(record.Name),
        };
}
