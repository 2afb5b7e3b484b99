namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>One process of an application, as its request describes it.</summary>
/// <param name="Application">The name of the application, and the id of its record.</param>
/// <param name="Id">The id of the instance.</param>
/// <param name="Wanted">Its declarations.</param>
internal sealed record Instance(string Application, string Id, IReadOnlyList<WantedState> Wanted)
{
    public required Phase Phase { get; init; }

    /// <summary>Identifies its program's files; null if it is unknown.</summary>
    public string? Build { get; init; }

    /// <summary>Whether nobody has chosen the name, so that other roles or programs may have it too.</summary>
    public bool HasDefaultName { get; init; }

    /// <summary>The number of the lock file that it holds beside a local node; otherwise null.</summary>
    public ulong? Lock { get; init; }

    /// <summary>Whether no process had the directory of its local node when it began.</summary>
    public bool FoundDirectoryFree { get; init; }

    /// <summary>The schedules that its own calls have put.</summary>
    public required HashSet<DeclaredKey> PutByCalls { get; init; }

    /// <summary>What its earlier requests have seen of the running versions.</summary>
    public required Sightings Seen { get; init; }

    /// <summary>The time since its previous request, if that has succeeded; otherwise 0.</summary>
    public long WaitedMs { get; init; }

    /// <summary>If this node is a local one that has started with the instance, the time of that in ms since 1970;
    /// otherwise null.</summary>
    public long? OwnNodeSinceMs { get; init; }

    /// <summary>Is cancelled when the instance no longer waits for the response.</summary>
    public CancellationToken Aborted { get; init; }
}

/// <summary>The part of an instance's life from which a request comes.</summary>
internal enum Phase
{
    /// <summary>A job needs its route before the start.</summary>
    Routes,

    /// <summary>The start may still fail, so nothing is removed.</summary>
    Starting,

    Started,
    Running,
    Stopped,
}
