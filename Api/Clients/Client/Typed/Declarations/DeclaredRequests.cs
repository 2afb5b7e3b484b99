using System.Globalization;
using System.Net;

namespace TimeMachine.Client;

/// <summary>Reads and writes declared routes and schedules, whatever fields they have.</summary>
internal sealed class DeclaredRequests(TimeMachineClient client, Action<string> warn)
{
    public const string ScheduleNotFound = "E070";
    public const int PageSize = 1_000;

    private const string NotDeclared = "could not be declared in the database";

    public static bool IsRefusal(TimeMachineException failure) =>
        failure.Error is { Code: not null, Status: < 500, IsTransient: false };

    public static bool IsExplained(TimeMachineException failure) =>
        failure.Message.Contains(NotDeclared, StringComparison.Ordinal);

    /// <summary>Adds the name of the declaration to the failure of a request.</summary>
    /// <returns>A <see cref="TimeMachineException"/> if a later try may succeed, and otherwise an
    /// <see cref="InvalidOperationException"/>.</returns>
    public Exception Explain(DeclaredKey key, TimeMachineException failure)
    {
        var text = $"The {key.Name} {NotDeclared} '{client.Database}'. ";
        if (!IsRefusal(failure))
        {
            // A call that has waited for the declaration gets this error, and its own change was not made.
            return new TimeMachineException(
                failure.Error with { Message = text + failure.Error.Message, MayHaveTakenEffect = false });
        }

        var remedy = failure.Error.Status == (int)HttpStatusCode.Forbidden
            ? " Use a key with that scope, or create it with tm and remove the declaration."
            : "";
        return new InvalidOperationException(text + failure.Message + remedy, failure);
    }

    /// <summary>Reads those that exist. The routes of a usual database take one request together.</summary>
    public async Task<Dictionary<DeclaredKey, StoredState>> ReadAsync(
        IReadOnlyList<DeclaredKey> keys, CancellationToken token)
    {
        var found = new Dictionary<DeclaredKey, StoredState>();
        var hasAllRoutes = keys.Count(static key => key.IsRoute) > 1
            && await ReadRoutesAsync(found, token).ConfigureAwait(false);
        foreach (var key in keys.Where(key => !found.ContainsKey(key) && !(key.IsRoute && hasAllRoutes)))
        {
            if (await ReadAsync(key, token).ConfigureAwait(false) is { } stored)
            {
                found[key] = stored;
            }
        }

        return found;
    }

    public async Task<StoredState?> ReadAsync(DeclaredKey key, CancellationToken token)
    {
        var request = new RestRequest(HttpMethod.Get, key.PathIn(client.Database)) { IsUntraced = true };
        var code = key.IsRoute ? RequestError.RouteNotFound : ScheduleNotFound;
        var response = await RestReads.OrNullAsync(code, () => client.SendAsync(request, token)).ConfigureAwait(false);
        return response is null
            ? null
            : new(response.Read(ClientJson.Default.RouteChange).Version, JsonFields.Parse(response.Body));
    }

    /// <returns>The new version; null if a schedule was not created because all of its times have passed.</returns>
    public async Task<long?> CreateAsync(DeclaredKey key, JsonFields fields, CancellationToken token)
    {
        try
        {
            return await SendAsync(HttpMethod.Put, key, fields, new() { IfAbsent = true }, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == RequestError.InvalidRequest
            && refusal.Message.Contains("must leave the schedule a time in the future", StringComparison.Ordinal))
        {
            // Only the message tells this refusal from one of a malformed timing.
            warn($"The {key.Name} was not created, because it has no time in the future.");
            return null;
        }
    }

    /// <returns>The new version.</returns>
    public Task<long> PatchAsync(DeclaredKey key, JsonFields fields, long? ifVersion, CancellationToken token) =>
        SendAsync(HttpMethod.Patch, key, fields, new() { IfVersion = ifVersion }, token);

    /// <returns>False if a call of the application has put the schedule, which then stays.</returns>
    public Task<bool> TryDeleteAsync(DeclaredKey key, long ifVersion, CancellationToken token)
    {
        var request = new RestRequest(HttpMethod.Delete, key.PathIn(client.Database))
        {
            Options = new() { IfVersion = ifVersion },
        };
        return client.PutSchedules.TryDeleteAsync(
            request.Path, () => RestReads.OrNullAsync(ScheduleNotFound, () => client.SendAsync(request, token)));
    }

    /// <summary>Creates it, or sets the named fields. This needs no record, and no right to read.</summary>
    public async Task SetAsync(WantedState wanted, CancellationToken token)
    {
        try
        {
            await CreateAsync(wanted.Key, wanted.Create, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == RequestError.VersionMismatch)
        {
            var patch = new JsonFields(wanted.Patch);
            if (wanted.HasPlainCron)
            {
                patch[FieldRules.Dialect] = JsonFields.Null;
            }

            await PatchAsync(wanted.Key, patch, ifVersion: null, token).ConfigureAwait(false);
        }
    }

    /// <returns>False if the database has further routes.</returns>
    private async Task<bool> ReadRoutesAsync(Dictionary<DeclaredKey, StoredState> found, CancellationToken token)
    {
        var path = string.Create(
            CultureInfo.InvariantCulture, $"{RestPath.Of("route", client.Database)}?limit={PageSize}");
        var response = await client.SendAsync(new(HttpMethod.Get, path), token).ConfigureAwait(false);
        var page = response.Read(ClientJson.Default.StoredRoutePage);
        using var json = JsonDocument.Parse(response.Body);
        foreach (var (route, fields) in page.Routes.Zip(json.RootElement.GetProperty("routes").EnumerateArray()))
        {
            found[DeclaredKey.OfRoute(route.Id)] = new(route.Version, JsonFields.Of(fields));
        }

        return page.Cursor is null;
    }

    private async Task<long> SendAsync(
        HttpMethod method, DeclaredKey key, JsonFields fields, ChangeOptions condition, CancellationToken token)
    {
        var request = new RestRequest(method, key.PathIn(client.Database), fields.ToJson())
        {
            Options = condition,
            ExtraTime = RoutesClient.ExtraTime,

            // A large rollout would use up a schedule's 64 keys a minute. The requests are safe to repeat without one.
            KeyUse = key.IsRoute ? KeyUse.Always : KeyUse.Never,
        };

        // The responses for routes and for schedules both have the fields of a route's change.
        return (await client.ReadAsync(request, ClientJson.Default.RouteChange, token).ConfigureAwait(false)).Version;
    }
}
