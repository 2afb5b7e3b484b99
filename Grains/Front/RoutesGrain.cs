using System.IO.Hashing;
using Orleans.Concurrency;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Sealing;
using TimeMachine.Grains.TimeZones;
using CoreFields = TimeMachine.Core.Catalog.RouteFields;
using CoreRoute = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Front;

/// <summary>Validates the routes of one database, and stores them in the system group.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class RoutesGrain(
    ISystemGroup systemGroup,
    IVNodes vnodes,
    IRouteSender senders,
    RouteTests tests,
    RouteSeal seal,
    TimeZoneData zones,
    TimeProvider time)
    : Grain, IRoutesGrain
{
    /// <summary>Sorts before all ids. It is a control character, so it is not a valid id itself.</summary>
    internal const string FirstId = "\u0001";

    /// <summary>Each further try means that another edit has won. At the limit, the client is asked to try again.
    /// </summary>
    private const int EditTriesMax = 256;

    /// <summary>The grain's key. A node without a silo sets it.</summary>
    public string Database { get => field ??= this.GetPrimaryKeyString(); init; }

    private UnixMs Now => new(time.GetUtcNow().ToUnixTimeMilliseconds());

    private StoppedRoutes Stopped => new(vnodes.KnownRoutes, Now);

    public async Task<RouteReply> CreateAsync(RouteSpec route, RequestOptions? options = null)
    {
        var absent = (options ?? new RequestOptions()) with { IfAbsent = true, IfVersion = null };
        var reply = await WriteAsync(SystemCommandKind.PutRoute, route, CoreFields.All, absent);
        return reply.Error?.Code == ErrorCodes.VersionMismatch
            ? reply with
            {
                Error = reply.Error with
                {
                    Code = ErrorCodes.RouteExists,
                    Message = ErrorMessages.Of(ErrorCodes.RouteExists),
                },
            }
            : reply;
    }

    public Task<RouteReply> PutAsync(RouteSpec route, RequestOptions? options = null)
    {
        var fields = route is null ? CoreFields.All : RouteMapper.FieldsOfPut(route);
        return WriteAsync(SystemCommandKind.PutRoute, route, fields, options);
    }

    public async Task<RouteReply> PatchAsync(
        RouteSpec route, Interfaces.RouteFields fields, RequestOptions? options = null)
    {
        // Limits and defaults depend on the type. If the route is replaced meanwhile, the system group refuses.
        if (route is { Type: null } && NameErrorOf(route.Id) is null)
        {
            if (await systemGroup.RoutesAsync() is not { } routes)
            {
                return new RouteReply { Error = Replies.ErrorOf(ErrorCode.Unavailable), Id = route.Id };
            }

            var isPull = routes.TryGet(RouteKey.Of(Database, route.Id), out var present)
                ? present.IsPull
                : route.LeaseMs is not null;
            route = route with { Type = isPull ? RouteType.Pull : RouteType.Webhook };
        }

        return await WriteAsync(SystemCommandKind.PatchRoute, route, (CoreFields)fields, options);
    }

    public async Task<RouteReply> GetAsync(string id)
    {
        if (NameErrorOf(id) is { } error)
        {
            return new RouteReply { Error = error, Id = id ?? "" };
        }

        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return new RouteReply { Error = Replies.ErrorOf(ErrorCode.Unavailable), Id = id };
        }

        return routes.TryGet(RouteKey.Of(Database, id), out var route)
            ? new RouteReply { Id = id, Version = route.Revision.Value, Route = Show(route, routes) }
            : new RouteReply { Error = Replies.NoRoute(Database, id), Id = id };
    }

    public async Task<RoutePage> ListAsync(PageQuery query)
    {
        if ((NameRules.Check("db", Database) ?? PageRules.Check(query)) is { } error)
        {
            return new RoutePage { Error = error };
        }

        if (!NameCursor.TryRead(query, out var after))
        {
            return new RoutePage { Error = PageRules.BadCursor };
        }

        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return new RoutePage { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        // Two extra routes: the last one of the previous page, and one that shows whether more follow.
        var from = RouteKey.Of(Database, after.Length > 0 ? after : FirstId);
        var rest = routes.ListFrom(from, query.Limit + 2)
            .Where(route => route.Key != from && route.Key.Database == Database);
        var (page, cursor) = NameCursor.Cut(rest, query.Limit, static route => route.Key.Id);
        return new RoutePage { Routes = [.. page.Select(route => Show(route, routes))], Cursor = cursor };
    }

    public async Task<RouteReply> DeleteAsync(string id, bool force = false, RequestOptions? options = null)
    {
        var mayAsk = NameErrorOf(id) is null && RequestRules.Check(options) is null;
        var refusal = mayAsk && !force ? await RefusalIfUsedAsync(id, options) : null;
        var reply = refusal ?? await ActAsync(
            id, options, (key, ifMatch) => new MarkRouteDeleting { Key = key, IfMatch = ifMatch, IsForced = force });
        var warnings = new RouteWarnings(systemGroup, vnodes, time);
        return reply.IsOk ? reply with { Warning = await warnings.OfDeletedAsync(RouteKey.Of(Database, id)) } : reply;
    }

    public Task<RouteReply> PauseAsync(string id, RequestOptions? options = null) =>
        ActAsync(id, options, static (key, ifMatch) => new PauseRoute { Key = key, IfMatch = ifMatch });

    public async Task<RouteReply> ResumeAsync(string id, RequestOptions? options = null)
    {
        var reply = await ActAsync(
            id, options, static (key, ifMatch) => new ResumeRoute { Key = key, IfMatch = ifMatch });
        var warning = reply.IsOk ? Stopped.OfResumedRoute(RouteKey.Of(Database, id)) : null;
        return reply with { Warning = warning, StoredWarning = warning };
    }

    public async Task<RouteTestReply> TestAsync(string id, ReadOnlyMemory<byte> meta)
    {
        if ((NameErrorOf(id) ?? MetaRules.Check(meta.Span)) is { } error)
        {
            return new RouteTestReply { Error = error };
        }

        if (await systemGroup.RoutesAsync() is not { } routes)
        {
            return new RouteTestReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var key = RouteKey.Of(Database, id);
        if (!routes.TryGet(key, out var route))
        {
            return new RouteTestReply { Error = Replies.NoRoute(Database, id) };
        }

        if (route.IsPull)
        {
            return new RouteTestReply { Error = InvalidField.Because("id", "names a pull route, which has no URL") };
        }

        return tests.TryBegin(key)
            ? await TestAsync(route, meta)
            : new RouteTestReply { Error = Replies.ErrorOf(ErrorCode.TooManyTests) };
    }

    private Interfaces.Route Show(CoreRoute route, RouteTable routes) =>
        HoursMapper.WithTimes(RouteMapper.RouteOf(route), routes.OpeningTimesOf(route), Now);

    private async Task<RouteTestReply> TestAsync(CoreRoute route, ReadOnlyMemory<byte> meta)
    {
        try
        {
            var result = await TestRequest.SendAsync(senders, route, meta, time, CancellationToken.None);
            return new RouteTestReply
            {
                Status = result.Status,
                DurationMs = result.DurationMs,
                Reason = result.Reason.Length > 0 ? result.Reason : null,
                Message = result.Message,
            };
        }
        finally
        {
            tests.End(route.Key);
        }
    }

    /// <summary>Refuses the delete of a route with unfinished jobs before the route is marked: the mark would refuse
    /// creates until it is removed. The authoritative check runs after the mark is set.</summary>
    private async Task<RouteReply?> RefusalIfUsedAsync(string id, RequestOptions? options)
    {
        var key = RouteKey.Of(Database, id);
        if (await systemGroup.RoutesAsync() is not { } routes || !routes.TryGet(key, out var route) || route.IsDeleting)
        {
            return null;
        }

        var revision = route.Revision.Value;
        var isMeant = options is not { IfAbsent: true } && (options?.IfVersion ?? revision) == revision;
        var count = isMeant ? await systemGroup.UnfinishedAsync(key) : 0;
        if (count == 0)
        {
            return null;
        }

        var answer = new JobAnswer(ErrorCode.RouteInUse, route.Revision) { UnfinishedCount = count };
        return new RouteReply
        {
            Error = Replies.ErrorOf(answer),
            Id = id,
            Version = revision,
            UnfinishedCount = count,
        };
    }

    private async Task<RouteReply> WriteAsync(
        SystemCommandKind kind, RouteSpec? spec, CoreFields fields, RequestOptions? options)
    {
        var error = NameRules.Check("db", Database) ?? RequestRules.Check(options)
            ?? (kind == SystemCommandKind.PatchRoute
                ? RouteRules.CheckPatch(spec, (Interfaces.RouteFields)fields)
                : RouteRules.Check(spec, isNew: options is { IfAbsent: true }));
        error ??= HoursMapper.Check(spec!.Hours, zones, Now);
        var setsUrl = (fields & CoreFields.WebhookUrl) != 0 && spec?.Type != RouteType.Pull;
        var target = error is null && setsUrl
            ? await senders.CheckAsync(spec!.WebhookUrl, Database, CancellationToken.None)
            : new TargetCheck();
        error ??= target.Error;
        if (error is not null)
        {
            return new RouteReply { Error = error, Id = spec?.Id ?? "" };
        }

        var values = seal.Seal(RouteMapper.ValuesOf(RouteKey.Of(Database, spec!.Id), spec, zones));
        EditRoute command = kind == SystemCommandKind.PatchRoute
            ? new PatchRoute { Route = values }
            : new PutRoute { Route = values };

        // A PUT always sets LeaseMs and all later fields. Its hash omits their flags, as on older nodes.
        const CoreFields newer = CoreFields.All & ~(CoreFields.LeaseMs - 1);
        var hashed = command is PutRoute ? fields & ~newer : fields;
        command = command with { Fields = fields, IfMatch = RequestIds.IfMatchOf(options) };

        var old = await FindReplacedAsync(command, options);
        var reply = await EditAsync(command, options, HashOf(values, hashed));
        if (reply.Error?.Code == ErrorCodes.InvalidRequest)
        {
            return reply with { Error = await ExplainAsync(new RouteEdit(values, fields), options) ?? reply.Error };
        }

        var ofChange = reply.IsOk && old is not null ? WarningOfChange(old, spec, command, options) : null;
        return !reply.IsOk ? reply : reply with
        {
            StoredWarning = ofChange,
            Warning = TimingWarnings.Join(
                target.Warning,
                WarningOf(spec),
                await WarningOfAsync(values),
                ofChange,
                fields.HasFlag(CoreFields.Hours) ? HoursWarnings.Of(values.Hours, zones, Now) : null),
        };
    }

    /// <summary>An edit that could carry credentials to another origin applies only to the revision that was checked.
    /// The system group remembers each refusal, so each try has its own request id.</summary>
    private async Task<RouteReply> EditAsync(EditRoute command, RequestOptions? options, ulong content)
    {
        var id = command.Route.Key.Id;
        var edit = new RouteEdit(command.Route, command.Fields);
        if (options is { IfAbsent: true } || !RouteOrigins.MayCarryCredentials(edit))
        {
            return await AskAsync(id, command with { RequestId = IdOfTry(0) });
        }

        for (var tries = 0; tries < EditTriesMax; tries++)
        {
            // A starting node has no routes yet. The first try then only creates the route, and waits for the node.
            var routes = await systemGroup.RoutesAsync();
            if (routes is null && (tries > 0 || command.IfMatch is not null))
            {
                break;
            }

            var stored = routes is not null && routes.TryGet(command.Route.Key, out var found) ? found : null;
            var mayApply = stored is { IsDeleting: false } && !(command.IfMatch < stored.Revision);
            if (mayApply && RouteOrigins.Check(edit, stored!) is { } refusal)
            {
                return new RouteReply { Error = refusal, Id = id };
            }

            var revision = command.IfMatch ?? stored?.Revision ?? SystemCommand.MustNotExist;
            var reply = await AskAsync(id, command with { RequestId = IdOfTry(tries), IfMatch = revision });
            if (command.IfMatch is not null || reply.Error?.Code != ErrorCodes.VersionMismatch)
            {
                return reply;
            }
        }

        return new RouteReply { Error = Replies.ErrorOf(ErrorCode.Unavailable), Id = id };

        RequestId IdOfTry(int number) => RequestIdOf(command.Kind.ToString(), id, options, content, number);
    }

    /// <summary>Reads the route before an edit, if a warning may depend on it.</summary>
    private async Task<CoreRoute?> FindReplacedAsync(EditRoute command, RequestOptions? options)
    {
        const CoreFields Compared = CoreFields.Hours | CoreFields.Headers | CoreFields.IsPaused;
        var isNeeded = (command.Fields & Compared) != 0 && options is not { IfAbsent: true };
        var routes = isNeeded ? await systemGroup.RoutesAsync() : null;
        return routes is not null && routes.TryGet(command.Route.Key, out var old) && !old.IsStandIn ? old : null;
    }

    private string? WarningOfChange(CoreRoute old, RouteSpec spec, EditRoute command, RequestOptions? options)
    {
        var values = command.Route;
        var fields = (Interfaces.RouteFields)command.Fields;
        var isPut = command is PutRoute;
        var isBlindPut = isPut && DroppedSettings.IsBlind(options);
        var isResumed = old.IsPaused && !values.IsPaused && command.Fields.HasFlag(CoreFields.IsPaused);
        var hours = command.Fields.HasFlag(CoreFields.Hours) ? values.Hours : old.Hours;
        return TimingWarnings.Join(
            DroppedSettings.OfParts(old.Hours, hours, isPut, Now),
            command.Fields.HasFlag(CoreFields.Headers) ? DroppedSettings.OfParts(old.Headers, values.Headers) : null,
            isBlindPut ? DroppedSettings.OfPut(RouteMapper.RouteOf(old), spec, fields) : null,
            isResumed ? Stopped.OfResumedRoute(old.Key) : null);
    }

    /// <summary>A missing route is not an error, so that routes can be created in any order.</summary>
    private async Task<string?> WarningOfAsync(CoreRoute route) =>
        !route.OnDead.IsEmpty && await systemGroup.RoutesAsync() is { } routes && !routes.TryGet(route.OnDead, out _)
            ? "The route in on_dead does not exist. Its notifications become dead until you create it."
            : null;

    private string? WarningOf(RouteSpec spec)
    {
        var certificate = PemRules.SummaryOf(spec.ClientCertificate ?? "");
        return certificate?.ExpiresAtMs <= time.GetUtcNow().ToUnixTimeMilliseconds()
            ? "The client certificate has expired."
            : null;
    }

    /// <summary>Repeats an edit locally to find out why the system group refused it.</summary>
    private async Task<ErrorReply?> ExplainAsync(RouteEdit edit, RequestOptions? options)
    {
        var routes = await systemGroup.RoutesAsync();
        var keeps = options is not { IfAbsent: true };
        var present = keeps && routes is not null && routes.TryGet(edit.Values.Key, out var route) ? route : null;
        return RouteMapper.ErrorOf(edit.TryApply(present, out _));
    }

    private async Task<RouteReply> ActAsync(
        string id, RequestOptions? options, Func<RouteKey, CommandNumber?, SystemCommand> commandOf)
    {
        var error = NameErrorOf(id) ?? RequestRules.Check(options);
        if (error is not null)
        {
            return new RouteReply { Error = error, Id = id ?? "" };
        }

        var command = commandOf(RouteKey.Of(Database, id), RequestIds.IfMatchOf(options));
        var content = command is MarkRouteDeleting { IsForced: true } ? 1U : 0U;
        var request = RequestIdOf(command.Kind.ToString(), id, options, content);
        return await AskAsync(id, command with { RequestId = request });
    }

    private async Task<RouteReply> AskAsync(string id, SystemCommand command)
    {
        var answer = await systemGroup.AskAsync(command);
        return new RouteReply
        {
            Error = answer.Code == ErrorCode.RouteNotFound ? Replies.NoRoute(Database, id)
                : command is WriteRoute ? Replies.CatalogErrorOf(answer)
                : Replies.ErrorOf(answer),
            Id = id,
            Version = answer.Version.Value,
            IsNew = answer.IsNew,
            UnfinishedCount = answer.UnfinishedCount,
        };
    }

    private ErrorReply? NameErrorOf(string? id) => NameRules.Check("db", Database) ?? NameRules.Check("id", id);

    private RequestId RequestIdOf(string verb, string id, RequestOptions? options, ulong content, int tries = 0) =>
        RequestIds.RequestIdOf(options, content, (options?.VersionTry ?? 0) + tries, "route", verb, Database, id);

    private static ulong HashOf(CoreRoute values, CoreFields fields)
    {
        var writer = new ByteWriter();
        RouteCodec.Write(writer, values);
        writer.VarInt((int)fields);
        return XxHash64.HashToUInt64(writer.Written);
    }
}
