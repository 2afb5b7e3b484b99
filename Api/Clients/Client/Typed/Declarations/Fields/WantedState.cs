namespace TimeMachine.Client;

/// <summary>The fields of a declaration, with the application's settings and services applied.</summary>
/// <param name="Declaration">The declaration.</param>
/// <param name="Create">The fields that create it.</param>
/// <param name="Patch">The fields that each start sets.</param>
internal sealed record WantedState(Declaration Declaration, JsonFields Create, JsonFields Patch)
{
    /// <summary>Stands for the hash of a credential. It matches any stored value.</summary>
    public const string AnyValue = "*";

    public DeclaredKey Key => Declaration.Key;

    /// <summary>The fields that the code names, and that the record follows.</summary>
    public IEnumerable<string> Named => Patch.Keys.Where(static name => !FieldRules.IsNeverReset(name));

    /// <summary>The fields that the code does not name, but whose default is the client's and not the node's.</summary>
    public IEnumerable<string> OwnDefaults =>
        Create.Keys.Except(Patch.Keys).Where(static name => !FieldRules.IsNeverReset(name));

    public bool HasCredentials => Patch.Keys.Any(FieldRules.IsCredential);

    /// <summary>Whether the code names an expression, and expects the default rules for it.</summary>
    public bool HasPlainCron => Patch.ContainsKey(FieldRules.Cron) && !Patch.ContainsKey(FieldRules.Dialect);

    /// <summary>Returns the application's declarations in the order in which to apply them: each route after its
    /// <c>on_dead</c> route, and the schedules after all routes.</summary>
    public static List<WantedState> AllOf(IEnumerable<Declaration> all, JobTypes types, TimeMachineOptions options)
    {
        var states = all.Select(declared => Of(declared.WithTypes?.Invoke(types) ?? declared, options)).ToList();
        var waiting = states.Where(static state => state.Key.IsRoute).ToDictionary(static route => route.Key.Id);
        var ordered = new List<WantedState>();
        foreach (var route in states.Where(static state => state.Key.IsRoute))
        {
            var chain = new Stack<WantedState>();
            for (var id = route.Key.Id; id is not null && waiting.Remove(id, out var next);)
            {
                chain.Push(next);
                id = next.Patch.TextOf("on_dead");
            }

            ordered.AddRange(chain);
        }

        return [.. ordered, .. states.Where(static state => !state.Key.IsRoute)];
    }

    public string HashOf(string field) => FieldRules.IsCredential(field) ? AnyValue : Create.HashOfField(field);

    /// <summary>The stored secrets do not follow a route to another origin, so it gets those of the settings.</summary>
    public JsonFields PatchOf(StoredState stored) => OriginOf(stored.Fields) == OriginOf(Patch)
        ? Patch
        : Patch.With(Create.Where(static one => one.Key == "secrets"));

    private static string? OriginOf(JsonFields route) =>
        Uri.TryCreate(route.TextOf("webhook_url"), UriKind.Absolute, out var url)
            ? url.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped)
            : null;

    private static WantedState Of(Declaration declaration, TimeMachineOptions options)
    {
        var (create, patch) = declaration.FieldsOf(options);
        return new(declaration, create, patch);
    }
}

/// <summary>A route or a schedule as the node has shown it.</summary>
internal sealed record StoredState(long Version, JsonFields Fields);
