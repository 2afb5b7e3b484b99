namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>What the code has set in one route or schedule. It has hashes of the values.</summary>
internal sealed class RecordEntry
{
    /// <summary>Stands for the version of a pause whose result is not known.</summary>
    public const long AnyVersion = -1;

    public EntryState State { get; set; }

    /// <summary>The code or the instance that has applied it last; null if that must be done again.</summary>
    public string? By { get; set; }

    /// <summary>The fields that the code has set, as the node shows them.</summary>
    public Dictionary<string, string> Set { get; set; } = [];

    /// <summary>The values of requests that may or may not have taken effect.</summary>
    public List<string>? Intended { get; set; }

    /// <summary>The values that a release without a record may have set, or may set again.</summary>
    public Dictionary<string, string>? Unknown { get; set; }

    /// <summary>An operator's changes to a deleted schedule, as JSON.</summary>
    public Dictionary<string, string>? Kept { get; set; }

    /// <summary>Orders the entries that are <see cref="EntryState.Gone"/>. The oldest has the lowest number.</summary>
    public long? Order { get; set; }

    /// <summary>The fields of <see cref="Set"/> that only apply to a new route; null if there are none.</summary>
    public List<string>? Defaults { get; set; }

    /// <summary>The job type whose route it is.</summary>
    public DeclaredType? Type { get; set; }

    /// <summary>The version of a route when it was applied last.</summary>
    public long? Version { get; set; }

    /// <summary>The version that a schedule got when it was paused for its removal.</summary>
    public long? PausedVersion { get; set; }

    /// <summary>Since when a local node has run a schedule only for code that does not declare it, in ms since 1970.
    /// </summary>
    public long? UnwantedSince { get; set; }

    /// <summary>The serializer accepts null in a collection.</summary>
    [JsonIgnore]
    public bool IsWhole => !Set.Values.Concat(Intended ?? []).Concat(Defaults ?? []).Concat((Kept ?? []).Values)
        .Any(static text => text is null);

    /// <summary>The fields that each start sets.</summary>
    [JsonIgnore]
    public IEnumerable<string> Named => Set.Keys.Except(Defaults ?? []);

    [JsonIgnore]
    public IEnumerable<string> Fields => Set.Keys.Union((Intended ?? []).Select(static one => one.Split('=')[0]));

    public static string IntentOf(string field, string hash) => $"{field}={hash}";

    /// <summary>Returns whether the code has set a field to the value with this hash.</summary>
    public bool Explains(string field, string hash) => Has(field, hash) || Has(field, WantedState.AnyValue);

    private bool Has(string field, string hash) =>
        Set.GetValueOrDefault(field) == hash || Intended?.Contains(IntentOf(field, hash)) == true;
}

/// <summary>A job type that has a handler.</summary>
/// <param name="Class">Identifies the class of its jobs.</param>
/// <param name="IsNamed">Whether the code has chosen its name.</param>
internal sealed record DeclaredType(string Class, bool IsNamed);

/// <summary>These numbers are stored in the record, so they must not change.</summary>
internal enum EntryState
{
    Declared = 0,

    /// <summary>No code declares it. It is a route, a paused schedule, or a schedule that is being deleted.</summary>
    Removed = 1,

    /// <summary>The schedule should not exist. If it does, the record does not know who has created it.</summary>
    Gone = 2,
}
