namespace TimeMachine.Client;

/// <summary>A route that an application declares.</summary>
/// <param name="Id">The route's id.</param>
/// <param name="Route">The fields that each start sets.</param>
internal sealed record RouteDeclaration(string Id, RouteSpec Route) : Declaration
{
    private const int SecretsMax = 2;

    public override string Name => $"route '{Id}'";

    /// <summary>The job type of <c>AddJobType</c>. Its new route keeps delivered jobs, unless it names that field.
    /// </summary>
    public Type? JobType { get; init; }

    /// <summary>Whether the code has chosen the name of <see cref="JobType"/>.</summary>
    public bool IsNamed { get; init; }

    /// <param name="options">The application's settings.</param>
    /// <param name="handled">The type of the collection with the route's name, if the application has its handler.
    /// The separate calls have no <see cref="JobType"/>, and always choose their names.</param>
    public DeclaredRoute ToBody(TimeMachineOptions options, Type? handled)
    {
        var takesSecrets = Route is { Secrets: null, Type: not "pull" } && options.WebhookSecrets.Count > 0;
        var secrets = takesSecrets ? [.. options.WebhookSecrets.Take(SecretsMax)] : Route.Secrets;

        // Several secrets in the settings announce a rotation. A single one may be outdated, and must not undo one.
        var fields = Route with
        {
            Type = Route.Type ?? "REST",
            IsPaused = null,
            Secrets = options.WebhookSecrets.Count > 1 ? secrets : Route.Secrets,
        };
        var defaults = RouteSpec.Unchanged with
        {
            IsPaused = Route.IsPaused,
            Secrets = secrets,
            KeepDelivered = JobType is null ? null : true,
        };
        var jobClass = (JobType ?? handled) is { } type ? ClassOf(type) : null;
        return new(Id, fields.ToJson(), defaults.ToJson(), jobClass, Named: IsNamed || JobType is null);
    }

    /// <summary>Types of two programs can have the same full name, so this includes the assemblies.</summary>
    private static string ClassOf(Type type)
    {
        const int LengthMax = 256;
        var assemblies = type.GenericTypeArguments.Prepend(type).Select(static part => part.Assembly.GetName().Name);
        var name = $"{type}, {string.Join(", ", assemblies.Distinct())}";
        return name.Length <= LengthMax ? name : ApplicationIdentity.HashOf(name);
    }
}
