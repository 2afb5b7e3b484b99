using System.Net;

namespace TimeMachine.Client;

/// <summary>Sends an application's declarations to a node, which compares and applies them, and logs the response.
/// </summary>
internal sealed class ApplicationCalls(TimeMachineClient client, ApplicationIdentity identity, Action<string> logChange)
{
    private const string UnknownPath = "E026";

    /// <summary>A node may need this much longer for each declaration.</summary>
    private static readonly TimeSpan TimeOfEach = TimeSpan.FromMilliseconds(50);

    /// <summary>Applies the declarations of a start.</summary>
    /// <param name="body">The request.</param>
    /// <param name="subject">Names the declarations for an error that concerns all of them.</param>
    /// <param name="token">Cancels the wait.</param>
    /// <exception cref="TimeMachineException">A later try may succeed.</exception>
    /// <exception cref="InvalidOperationException">The cluster has refused the whole request.</exception>
    public async Task<DeclarationResult> StartAsync(ApplicationBody body, string subject, CancellationToken token)
    {
        try
        {
            return await SendAsync(body, RoutesClient.ExtraTime, token).ConfigureAwait(false);
        }
        catch (TimeMachineException failure)
        {
            throw Explain(subject, failure);
        }
    }

    /// <summary>Returns the exception for the declarations that a node has refused at a start.</summary>
    public static InvalidOperationException RefusalOf(IReadOnlyList<Problem> refused) => RefusalOf(
        string.Join(Environment.NewLine, refused.Select(static refusal => refusal.Error)),
        new TimeMachineException(new RequestError { Message = refused[0].Error, Code = refused[0].Code }));

    /// <summary>Keeps the declarations of a started application in force. A refusal is only logged.</summary>
    /// <exception cref="TimeMachineException">A later try may succeed.</exception>
    public async Task<DeclarationResult> RenewAsync(ApplicationBody body, bool wasSettled, CancellationToken token)
    {
        var result = await client.PutSchedules.RemoveOthersAsync(
            paths => SendAsync(body with { PutSchedules = Own(paths) }, TimeSpan.Zero, token), holdsPuts: !wasSettled)
            .ConfigureAwait(false);
        foreach (var refusal in result.Refused)
        {
            client.Warnings.Note("Declarations", refusal.Error);
        }

        return result;
    }

    /// <summary>Says that an instance has stopped.</summary>
    public Task LeaveAsync(string instance, CancellationToken token) =>
        SendAsync(new(instance, "stopped"), TimeSpan.Zero, token);

    /// <summary>Returns whether another application in the database declares a route.</summary>
    public ValueTask<bool> IsDeclaredByOthersAsync(string route, CancellationToken token) => client
        .ReadPagesAsync(
            RestPath.Of("application", client.Database),
            DeclarationJson.Default.ApplicationPage,
            static page => (page.Applications, page.Cursor),
            token)
        .AnyAsync(other => other.Id != identity.Name && other.Routes.Any(one => one.Id == route), token);

    /// <summary>Returns whether a failure of <see cref="StartAsync"/> comes from the local node of an earlier release,
    /// which runs until the instance that has started it stops.</summary>
    public static bool IsOfOlderLocalNode(TimeMachineException failure) => failure.Code == UnknownPath;

    /// <summary>Creates the missing routes one by one, so that a new job type can store jobs on such a node.</summary>
    public async Task CreateRoutesAsync(IEnumerable<DeclaredRoute> routes, CancellationToken token)
    {
        foreach (var route in routes)
        {
            var fields = route.Defaults.DeepClone().AsObject();
            route.Fields.ToList().ForEach(field => fields[field.Key] = field.Value?.DeepClone());
            var path = RestPath.Of("route", client.Database, route.Id);
            var request = new RestRequest(HttpMethod.Put, path, fields.ToJsonString())
            {
                Options = new() { IfAbsent = true },
            };
            await RestReads.OrNullAsync(RequestError.VersionMismatch, () => client.SendAsync(request, token))
                .ConfigureAwait(false);
        }
    }

    private static InvalidOperationException RefusalOf(string text, TimeMachineException cause) => new(
        cause.Code == RequestError.Forbidden
            ? $"{text} Use a key with that scope, or create it with tm and remove the declaration."
            : text,
        cause);

    private List<string> Own(IEnumerable<string> paths)
    {
        var start = RestPath.Of("schedule", client.Database) + "/";
        return [.. paths.Where(path => path.StartsWith(start, StringComparison.Ordinal))
            .Select(path => path[(start.Length - 1)..])];
    }

    private Exception Explain(string subject, TimeMachineException failure)
    {
        var text = $"The {subject} could not be declared in the database '{client.Database}'. ";
        if (failure.Code == UnknownPath && client.Connection.Gate is null)
        {
            return RefusalOf($"{text}The node is older than this client. Upgrade all nodes first.", failure);
        }

        if (failure.Error is { Code: not (null or UnknownPath), IsTransient: false }
            && failure.Error.Status < (int)HttpStatusCode.InternalServerError)
        {
            return RefusalOf(text + failure.Message, failure);
        }

        // A call that has waited for the declarations gets this error, and its own change was not made.
        var reason = failure.Code == UnknownPath
            ? "An instance of an earlier release still runs the local node."
            : failure.Error.Message;
        return new TimeMachineException(failure.Error with { Message = text + reason, MayHaveTakenEffect = false });
    }

    private async Task<DeclarationResult> SendAsync(ApplicationBody body, TimeSpan extraTime, CancellationToken token)
    {
        var json = JsonSerializer.Serialize(body, DeclarationJson.Default.ApplicationBody);
        var request = new RestRequest(HttpMethod.Post, RestPath.Of("application", client.Database, identity.Name), json)
        {
            ExtraTime = extraTime + ((body.Routes?.Count + body.Schedules?.Count ?? 0) * TimeOfEach),
            KeyUse = KeyUse.Never,
            IsUntraced = true,
        };
        var result = await client.ReadAsync(request, DeclarationJson.Default.DeclarationResult, token)
            .ConfigureAwait(false);
        result.Changes.ToList().ForEach(logChange);
        foreach (var warning in result.Warnings)
        {
            client.Warnings.Note(warning.Subject, warning.Text);
        }

        return result;
    }
}
