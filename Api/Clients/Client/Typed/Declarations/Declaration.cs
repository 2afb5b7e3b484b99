namespace TimeMachine.Client;

/// <summary>A route or a schedule that an application declares at registration.</summary>
/// <param name="Key">What it declares.</param>
/// <param name="FieldsOf">Returns the fields that create it, and the fields that each start sets.</param>
internal sealed record Declaration(
    DeclaredKey Key, Func<TimeMachineOptions, (JsonFields Create, JsonFields Patch)> FieldsOf)
{
    private const int RouteSecretsMax = 2;

    /// <summary>The words by which messages refer to it.</summary>
    public string Name => Key.Name;

    /// <summary>Its id if it is a route; otherwise null.</summary>
    public string? RouteId => Key.IsRoute ? Key.Id : null;

    /// <summary>Returns the declaration to apply, if its meta depends on the application's services.</summary>
    public Func<JobTypes, Declaration>? WithTypes { get; init; }

    /// <summary>Returns a text for each of the application's settings that does not apply to it.</summary>
    public Func<IEnumerable<string>> WarningsOf { get; init; } = static () => [];

    /// <summary>Runs first, and throws if the declaration must not be applied.</summary>
    public Func<TimeMachineClient, CancellationToken, Task>? CheckAsync { get; init; }

    /// <summary>Whether it is the schedule of the option <see cref="JobTypeOptions{T}.Schedule"/>.</summary>
    public bool IsOwnSchedule { get; init; }

    public bool IsPullRoute { get; private init; }

    /// <summary>Whether it is the route of <c>AddJobType</c>, whose schedule has the same name.</summary>
    public bool IsOfJobType { get; private init; }

    /// <param name="id">The route's id.</param>
    /// <param name="route">The fields that each start sets.</param>
    /// <param name="keepsDelivered">Whether a new route keeps delivered jobs, unless it names that field.</param>
    public static Declaration OfRoute(string id, RouteSpec route, bool keepsDelivered)
    {
        return new(DeclaredKey.OfRoute(id), FieldsOfRoute)
        {
            IsPullRoute = route.Type == "pull",
            IsOfJobType = keepsDelivered,
        };

        (JsonFields, JsonFields) FieldsOfRoute(TimeMachineOptions options)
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
            return (JsonFields.Parse(create.ToJsonString()), JsonFields.Parse(patch.ToJsonString()));
        }
    }

    public static Declaration OfSchedule(string collection, ScheduleSpec schedule)
    {
        var key = DeclaredKey.OfSchedule(collection, schedule.Id);
        var fields = JsonFields.Parse(JsonSerializer.Serialize(schedule, ClientJson.Default.ScheduleSpec));
        return new(key, _ => (fields, fields));
    }
}
