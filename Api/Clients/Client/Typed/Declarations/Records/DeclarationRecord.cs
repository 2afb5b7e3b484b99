namespace TimeMachine.Client;

/// <summary>What the code of one application has set in a database. Format: docs/formats/declarations.md.</summary>
internal sealed class DeclarationRecord
{
    public const int KnownFormat = 1;

    public int Format { get; set; } = KnownFormat;

    /// <summary>Whether several programs have the application's name. Nothing is removed then.</summary>
    public bool IsShared { get; set; }

    /// <summary>The build of the last instance that has started with declarations.</summary>
    public string? Build { get; set; }

    /// <summary>The versions of the code that may be running, in the order of their newest starts.</summary>
    public List<RunningCode> Codes { get; set; } = [];

    /// <summary>The routes and schedules by <see cref="DeclaredKey.Path"/>.</summary>
    public Dictionary<string, RecordEntry> Entries { get; set; } = [];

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
/// <param name="Machine">A hash that is the same for processes that can see each other.</param>
/// <param name="Process">The id of its process.</param>
internal sealed record RunningInstance(string Id, string Machine, int Process);
