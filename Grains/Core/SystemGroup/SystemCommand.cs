using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.SystemGroup;

/// <summary>The kinds of commands of the system group. Numbers are stable and append-only.</summary>
public enum SystemCommandKind : byte
{
    /// <summary>Creates or replaces a route.</summary>
    PutRoute = 1,

    /// <summary>Begins a delete. New jobs are refused, and the vnodes are fenced with this revision.</summary>
    MarkRouteDeleting = 2,

    /// <summary>Ends a delete by removing the route.</summary>
    FinishRouteDelete = 3,

    /// <summary>Ends a delete by removing the mark. The route stays.</summary>
    UndoRouteDelete = 4,

    /// <summary>Stops new claims for a route.</summary>
    PauseRoute = 5,

    /// <summary>Ends a pause.</summary>
    ResumeRoute = 6,

    /// <summary>Admits a node with one specific disk.</summary>
    AdmitNode = 7,

    /// <summary>Removes a node.</summary>
    RetireNode = 8,

    /// <summary>Changes the lease records of limited routes.</summary>
    GrantLeases = 9,

    /// <summary>Changes some fields of a route that exists.</summary>
    PatchRoute = 10,

    /// <summary>Creates or replaces a database's record.</summary>
    PutDatabase = 11,

    /// <summary>Raises the cluster's feature level.</summary>
    RaiseLevel = 12,

    /// <summary>Restores a route from a backup, in the paused state.</summary>
    RestoreRoute = 13,

    /// <summary>Creates a key of the REST interface.</summary>
    CreateKey = 14,

    /// <summary>Deletes a key of the REST interface.</summary>
    DeleteKey = 15,
}

/// <summary>A decoded command with everything that is needed to apply it. All kinds share this type; each property
/// names the kinds that use it.</summary>
public sealed record SystemCommand
{
    /// <summary>Determines which of the other properties are used.</summary>
    public required SystemCommandKind Kind { get; init; }

    /// <summary>The id of the client's request. Finish and undo carry the delete's id and settle its result.</summary>
    public RequestId RequestId { get; init; }

    /// <summary>The proposer's due clock; 0 for none.</summary>
    public UnixMs Time { get; init; }

    /// <summary>Put, patch: the new values of <see cref="Fields"/>, as <see cref="RouteEdit"/> reads them. Restore: the
    /// route of the backup.</summary>
    public Route? Route { get; init; }

    /// <summary>Put, patch: the fields to set; the others stay as they are when the command is applied.</summary>
    public RouteFields Fields { get; init; } = RouteFields.All;

    /// <summary>Restore: whether the limit of the route's database applies.</summary>
    public bool ChecksLimits { get; init; }

    /// <summary>Put, patch, restore: the leader's default limit of routes per database; 0 for no limit.</summary>
    public int RoutesMax { get; init; }

    /// <summary>Put database: the record; its revision is ignored.</summary>
    public Database? Database { get; init; }

    /// <summary>Create key: the key; its revision is ignored.</summary>
    public ApiKey? ApiKey { get; init; }

    /// <summary>Mark, finish, undo, pause, resume: the route.</summary>
    public RouteKey Key { get; init; }

    /// <summary>Put, patch, mark, put database: the expected revision; -1 if none may exist; null for any. Finish,
    /// undo: the mark's revision. Raise: the newest admission that the proposer knew.</summary>
    public CommandNumber? IfMatch { get; init; }

    /// <summary>Mark: whether the delete proceeds despite unfinished jobs.</summary>
    public bool IsForced { get; init; }

    /// <summary>Undo: the unfinished jobs that block the delete; 0 if a vnode did not respond.</summary>
    public long UnfinishedCount { get; init; }

    /// <summary>Undo: why a vnode refused the fence; none if no vnode refused.</summary>
    public ErrorCode Refusal { get; init; }

    /// <summary>Admit, retire: the node's name. Delete key: the key's id.</summary>
    public string Name { get; init; } = "";

    /// <summary>Admit: the node's id; none takes the next free one.</summary>
    public NodeId Node { get; init; }

    /// <summary>Admit: the random number on its disk.</summary>
    public ulong Incarnation { get; init; }

    /// <summary>Admit: how long the node with the old disk has been silent, in the leader's monotonic ms.</summary>
    public long SilentMs { get; init; }

    /// <summary>The lowest feature level at which the command may be written.</summary>
    public FeatureLevel LevelNeeded
    {
        get
        {
            Invariant.Require(Kind is >= SystemCommandKind.PutRoute and <= SystemCommandKind.DeleteKey);
            var setsOnDead = Route is { OnDead.IsEmpty: false }
                || (Kind == SystemCommandKind.PatchRoute && (Fields & RouteFields.OnDead) != 0);
            return ChecksLimits ? FeatureLevel.GrowthLimits
                : Kind is SystemCommandKind.CreateKey or SystemCommandKind.DeleteKey ? FeatureLevel.ApiKeys
                : setsOnDead ? FeatureLevel.OnDead
                : FeatureLevel.First;
        }
    }

    /// <summary>Admit: the highest feature level that the node can read. Raise: the cluster's new level.</summary>
    public FeatureLevel Level { get; init; }

    /// <summary>Restore: the log index from which new revisions are counted, if the group's index is lower.</summary>
    public LogIndex NumbersFrom { get; init; }

    /// <summary>Grant: its number.</summary>
    public long Grant { get; init; }

    /// <summary>Grant: the changes.</summary>
    public IReadOnlyList<LeaseChange> Leases { get; init; } = [];
}
