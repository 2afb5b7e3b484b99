namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>What the code of one application has set in a database. Format: docs/formats/declarations.md.</summary>
internal sealed class DeclarationRecord
{
    public const int KnownFormat = 1;

    public int Format { get; set; } = KnownFormat;

    /// <summary>Whether several programs have the application's name. Nothing is removed then.</summary>
    public bool IsShared { get; set; }

    /// <summary>Applications of 0.5.0 keep their last build here.</summary>
    public string? Build { get; set; }

    /// <summary>The newest start.</summary>
    public PreviousStart? LastStart { get; set; }

    /// <summary>The <see cref="DeclaredKey.Hash"/> of each declaration that only some <see cref="Roles"/> have.
    /// </summary>
    public HashSet<string>? OfRoles { get; set; }

    /// <summary>The versions of the code that may be running, in the order of their newest starts.</summary>
    public List<RunningCode> Codes { get; set; } = [];

    /// <summary>The routes and schedules by <see cref="DeclaredKey.Path"/>.</summary>
    public Dictionary<string, RecordEntry> Entries { get; set; } = [];

    [JsonIgnore]
    public IEnumerable<DeclaredKey> Keys => Entries.Keys.Select(static path => new DeclaredKey(path));

    /// <summary>Returns an empty record for null.</summary>
    /// <exception cref="NoRecordException">The text is not a record of the known format.</exception>
    public static DeclarationRecord Parse(string? json) => (json is null ? new() : TryParse(json)) switch
    {
        { Format: KnownFormat } record => record,
        null => throw new NoRecordException($"A record in '{ReservedNames.Declarations}' cannot be read."),
        _ => throw new NoRecordException($"A record in '{ReservedNames.Declarations}' has a newer format."),
    };

    /// <returns>Null if the text is not a record. Any key with the scope <c>write</c> can store one.</returns>
    public static DeclarationRecord? TryParse(string json)
    {
        try
        {
            var record = JsonSerializer.Deserialize(json, RecordJson.Default.DeclarationRecord);
            return record?.Entries.All(static one => one.Key.StartsWith('/') && one.Value?.IsWhole == true) == true
                && record.Codes.TrueForAll(static code => code?.Instances.Contains(null!) == false)
                ? record
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public RecordEntry? Find(DeclaredKey key) => Entries.GetValueOrDefault(key.Path);

    public RecordEntry FindOrAdd(DeclaredKey key) => Find(key) ?? (Entries[key.Path] = new RecordEntry());

    public bool IsDeclaredByRunningCode(DeclaredKey key) => Codes.Exists(code => code.Keys.Contains(key.Hash));

    public string EntriesToJson() =>
        JsonSerializer.Serialize(new DeclarationRecord { Entries = Entries }, RecordJson.Default.DeclarationRecord);
}

/// <summary>The instances that have the same declarations.</summary>
/// <param name="Id">A hash of the declarations.</param>
/// <param name="Shape">A hash of their keys and of the names of their fields.</param>
/// <param name="Keys">The <see cref="DeclaredKey.Hash"/> of each declaration.</param>
internal sealed record RunningCode(string Id, string Shape, HashSet<string> Keys)
{
    /// <summary>The build of the instance that has started last.</summary>
    public string? Build { get; set; }

    /// <summary>While several codes are listed, the instances raise it to show that they run.</summary>
    public long Beat { get; set; }

    public List<RunningInstance> Instances { get; set; } = [];
}

/// <summary>A started host.</summary>
/// <param name="Id">A random text.</param>
/// <param name="Machine">Beside a local node, it names the instance's lock file.</param>
/// <param name="Process">Applications of 0.5.0 keep the id of their process here, and require the field.</param>
internal sealed record RunningInstance(string Id, string Machine, int Process);

/// <summary>An instance that has started earlier.</summary>
/// <param name="Keys">The <see cref="DeclaredKey.Hash"/> of each declaration.</param>
internal sealed record PreviousStart(HashSet<string> Keys)
{
    public string? Build { get; init; }
}
