namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>A route or a schedule as an application declares it.</summary>
/// <param name="Key">What it declares.</param>
/// <param name="Create">The fields that create it.</param>
/// <param name="Patch">The fields that each start sets.</param>
internal sealed record WantedState(DeclaredKey Key, JsonFields Create, JsonFields Patch)
{
    /// <summary>Stands for the hash of a credential. It matches any stored value.</summary>
    public const string AnyValue = "*";

    /// <summary>The job type whose route it is; null for any other route or schedule.</summary>
    public DeclaredType? Type { get; init; }

    /// <summary>Whether it is its collection's own schedule, which replaces one with another id.</summary>
    public bool IsOwnSchedule { get; init; }

    /// <summary>The times that the code computes from its clock, so that each start has other values.</summary>
    public IReadOnlyList<string> Relative { get; init; } = [];

    /// <summary>The fields that the code names, and that the record follows.</summary>
    public IEnumerable<string> Named => Patch.Keys.Where(static name => !FieldRules.IsNeverReset(name));

    /// <summary>The fields that the code does not name, but whose default is the client's and not the node's.</summary>
    public IEnumerable<string> OwnDefaults =>
        Create.Keys.Except(Patch.Keys).Where(static name => !FieldRules.IsNeverReset(name));

    public bool HasCredentials => Patch.Keys.Any(FieldRules.IsCredential);

    /// <summary>Whether the code names an expression, and expects the default rules for it.</summary>
    public bool HasPlainCron => Patch.ContainsKey(FieldRules.Cron) && !Patch.ContainsKey(FieldRules.Dialect);

    /// <summary>Puts each route after its <c>on_dead</c> route, and the schedules after all routes.</summary>
    public static List<WantedState> InOrder(IReadOnlyList<WantedState> states)
    {
        var waiting = states.Where(static state => state.Key.IsRoute).ToDictionary(static route => route.Key.Id);
        var ordered = new List<WantedState>();
        foreach (var route in states.Where(static state => state.Key.IsRoute))
        {
            var chain = new Stack<WantedState>();
            for (var id = route.Key.Id; id is not null && waiting.Remove(id, out var next);)
            {
                chain.Push(next);
                id = next.Patch.TextOf(FieldRules.OnDead);
            }

            ordered.AddRange(chain);
        }

        return [.. ordered, .. states.Where(static state => !state.Key.IsRoute)];
    }

    public string HashOf(string field) => FieldRules.IsCredential(field) ? AnyValue : Create.HashOfField(field);

    /// <summary>Keeps each stored time that a relative one would move later. Otherwise restarts could postpone the
    /// next run for ever.</summary>
    public WantedState WithEarlierTimes(StoredState? stored)
    {
        var earlier = Relative.Where(field => stored is not null && IsLater(field, stored))
            .Select(field => KeyValuePair.Create(field, stored!.Fields[field])).ToList();
        return earlier.Count == 0 ? this : this with { Create = Create.With(earlier), Patch = Patch.With(earlier) };
    }

    /// <summary>Returns whether the code names a later time than the stored one. Both are numbers, or local times.
    /// </summary>
    public bool IsLater(string field, StoredState stored) =>
        Patch.TryGetValue(field, out var time) && stored.Fields.TryGetValue(field, out var old)
        && (time.Length == old.Length ? string.CompareOrdinal(time, old) > 0 : time.Length > old.Length);

    /// <summary>The stored secrets do not follow a route to another origin, so it gets those of the settings.</summary>
    public JsonFields PatchOf(StoredState stored) => OriginOf(stored.Fields) == OriginOf(Patch)
        ? Patch
        : Patch.With(Create.Where(static one => one.Key == "secrets"));

    private static string? OriginOf(JsonFields route) =>
        Uri.TryCreate(route.TextOf("webhook_url"), UriKind.Absolute, out var url)
            ? url.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped)
            : null;
}
