namespace TimeMachine.Core.Node.Salvage;

/// <summary>What the repair of one group has kept and lost.</summary>
public sealed class SalvageResult(GroupId group)
{
    /// <summary>Each list of names has at most this many. The counts include the rest.</summary>
    public const int NamesMax = 10_000;

    public GroupId Group => group;

    /// <summary>Whether the group has exactly the state that it would have had without the damage.</summary>
    public bool IsExact { get; internal set; }

    /// <summary>The unfinished jobs, or the system group's routes, that are kept as they were.</summary>
    public long KeptCount { get; internal set; }

    /// <summary>The jobs in doubt, including those of earlier repairs.</summary>
    public long DoubtCount { get; internal set; }

    /// <summary>The lost unfinished jobs whose ids are known.</summary>
    public long LostCount { get; private set; }

    /// <summary>Those jobs, each as its database, collection and id, joined by slashes.</summary>
    public IReadOnlyList<string> LostJobs => _lostJobs;

    /// <summary>The most unfinished jobs, or jobs in doubt, that are lost with their ids; null if that is unknown.
    /// </summary>
    public long? UnnamedLostCountMax { get; internal set; } = 0;

    /// <summary>Whether finished jobs may be lost, including dead ones.</summary>
    public bool MayHaveLostFinished { get; internal set; }

    /// <summary>Whether schedules may be lost. In the system group, whether routes, databases or API keys may be lost,
    /// or may have returned to an earlier state.</summary>
    public bool MayHaveLostDefinitions { get; internal set; }

    /// <summary>The schedules, or the system group's routes, that were paused because they may have been changed.
    /// </summary>
    public IReadOnlyList<string> Paused => _paused;

    /// <summary>The lost routes that still have jobs. Each now exists as a paused route with default settings.
    /// </summary>
    public IReadOnlyList<string> LostRoutes => _lostRoutes;

    /// <summary>The names of the API keys that were revoked, because the loss may include their revocation.</summary>
    public IReadOnlyList<string> RevokedKeys => _revokedKeys;

    private readonly List<string> _revokedKeys = [];
    private readonly List<string> _lostJobs = [];
    private readonly List<string> _paused = [];
    private readonly List<string> _lostRoutes = [];

    internal void AddLostJob(string name)
    {
        LostCount++;
        Add(_lostJobs, name);
    }

    internal void AddPaused(string name) => Add(_paused, name);

    internal void AddRevokedKey(string name) => Add(_revokedKeys, name);

    internal void AddLostRoute(string name) => Add(_lostRoutes, name);

    private static void Add(List<string> names, string name)
    {
        if (names.Count < NamesMax)
        {
            names.Add(name);
        }
    }
}
