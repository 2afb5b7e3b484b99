using System.Net;

namespace TimeMachine.Client;

/// <summary>A route or a schedule that an application declares at registration.</summary>
/// <param name="Name">The words by which messages refer to it.</param>
/// <param name="RouteId">Its id if it is a route; otherwise null.</param>
/// <param name="RequestsOf">Returns its path, the body that creates it, and the body that patches it.</param>
internal sealed record Declaration(
    string Name, string? RouteId, Func<TimeMachineOptions, (string Path, string Create, string Patch)> RequestsOf)
{
    private const int RouteSecretsMax = 2;

    /// <summary>Returns the declaration to apply, if its meta depends on the application's services.</summary>
    public Func<JobTypes, Declaration>? WithTypes { get; init; }

    /// <summary>Returns a text for each of the application's settings that does not apply to it.</summary>
    public Func<JobTypes, IEnumerable<string>> WarningsOf { get; init; } = static _ => [];

    /// <summary>Runs first, and throws if the declaration must not be applied.</summary>
    public Func<TimeMachineClient, CancellationToken, Task>? CheckAsync { get; init; }

    public bool IsPullRoute { get; private init; }

    /// <param name="id">The route's id.</param>
    /// <param name="route">The fields that each start sets.</param>
    /// <param name="keepsDelivered">Whether a new route keeps delivered jobs, unless it names that field.</param>
    public static Declaration OfRoute(string id, RouteSpec route, bool keepsDelivered)
    {
        var path = RestPath.Of(id);
        return new($"route '{id}'", id, RequestsOfRoute) { IsPullRoute = route.Type == "pull" };

        (string, string, string) RequestsOfRoute(TimeMachineOptions options)
        {
            var takesSecrets = route is { Secrets: null, Type: not "pull" } && options.WebhookSecrets.Count > 0;
            var whole = route with
            {
                Type = route.Type ?? "REST",
                Secrets = takesSecrets ? [.. options.WebhookSecrets.Take(RouteSecretsMax)] : route.Secrets,
            };

            // Several secrets in the settings announce a rotation. A single one may be outdated, and must not undo one.
            var secrets = options.WebhookSecrets.Count > 1 ? whole.Secrets : route.Secrets;
            var create = (keepsDelivered ? whole with { KeepDelivered = whole.KeepDelivered ?? true } : whole).ToJson();
            var patch = (whole with { IsPaused = null, Secrets = secrets }).ToJson();
            return (RestPath.Of("route", options.Database) + path, create.ToJsonString(), patch.ToJsonString());
        }
    }

    public static Declaration OfSchedule(string collection, ScheduleSpec schedule)
    {
        var path = RestPath.Of(collection, schedule.Id);
        var json = JsonSerializer.Serialize(schedule, ClientJson.Default.ScheduleSpec);
        return new(
            $"schedule '{schedule.Id}' of the collection '{collection}'",
            RouteId: null,
            options => (RestPath.Of("schedule", options.Database) + path, json, json));
    }

    /// <returns>False if a schedule was not created because all of its times have passed.</returns>
    /// <exception cref="TimeMachineException">A later try may succeed.</exception>
    /// <exception cref="InvalidOperationException">The cluster has refused it.</exception>
    public async Task<bool> ApplyAsync(TimeMachineClient client, TimeMachineOptions options, CancellationToken token)
    {
        try
        {
            await CreateOrPatchAsync(client, options, token).ConfigureAwait(false);
            return true;
        }
        catch (TimeMachineException refusal) when (refusal.Code == RequestError.InvalidRequest
            && refusal.Message.Contains("must leave the schedule a time in the future", StringComparison.Ordinal))
        {
            // Only the message tells this refusal from one of a malformed timing.
            return false;
        }
        catch (TimeMachineException failure)
        {
            var text = $"The {Name} could not be declared in the database '{options.Database}'. ";
            if (failure.Error is not { Code: not null, Status: < 500, IsTransient: false })
            {
                // A call that has waited for the declaration gets this error, and its own change was not made.
                throw new TimeMachineException(
                    failure.Error with { Message = text + failure.Error.Message, MayHaveTakenEffect = false });
            }

            var remedy = failure.Error.Status == (int)HttpStatusCode.Forbidden
                ? " Use a key with that scope, or create it with tm and remove the declaration."
                : "";
            throw new InvalidOperationException(text + failure.Message + remedy, failure);
        }
    }

    /// <summary>Neither request overwrites a field that is not declared, so any number of instances and operators may
    /// act at once.</summary>
    private async Task CreateOrPatchAsync(TimeMachineClient client, TimeMachineOptions options, CancellationToken token)
    {
        if (CheckAsync is not null)
        {
            await CheckAsync(client, token).ConfigureAwait(false);
        }

        var (path, create, patch) = RequestsOf(options);

        // A large rollout would use up a schedule's 64 keys a minute. Both requests are safe to repeat without a key.
        var keyUse = RouteId is null ? KeyUse.Never : KeyUse.Always;
        try
        {
            await SendAsync(HttpMethod.Put, create, new() { IfAbsent = true }).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == RequestError.VersionMismatch)
        {
            await SendAsync(HttpMethod.Patch, patch, null).ConfigureAwait(false);
        }

        // The responses for routes and for schedules both have the fields of a route's change.
        Task SendAsync(HttpMethod method, string json, ChangeOptions? condition) => client.ReadAsync(
            new(method, path, json) { Options = condition, ExtraTime = RoutesClient.ExtraTime, KeyUse = keyUse },
            ClientJson.Default.RouteChange,
            token);
    }
}
