using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <summary>Keeps the memory that grows with databases, routes, keys and lanes within its budget.</summary>
/// <remarks>
/// That is the catalog, the counts that each replica has for each database and route, and the lanes that fail. Few
/// nodes have thousands of tenants, so the budget borrows: first what the indexes do not use, and then most of the
/// memtables' memory, which only makes checkpoints more frequent.
///
/// Near the limit, the leader of the system group refuses new records. The counts still grow when jobs reach further
/// vnodes, so at the limit the node counts as full, and refuses new jobs. Stored jobs are always served.
/// </remarks>
internal sealed class TenantMemory(NodeContext node) : Duty
{
    private const int CountEveryMs = 100;

    /// <summary>Counting the lanes visits all routes, so it is rarer.</summary>
    private const int CountLanesEveryMs = 2_000;

    /// <summary>New records leave this fraction of the limit to the jobs of the existing ones.</summary>
    private const int ReservedPart = 16;

    /// <summary>A record may always change within a step of this size, so that a full node can be operated.</summary>
    private const int StepBytes = 4_096;

    private long _countBytes;
    private long _laneBytes;
    private MonoMs _countAt;
    private MonoMs _countLanesAt;

    public long Bytes => node.Routes.MemoryBytes + _countBytes + _laneBytes;

    /// <summary>The limit of <see cref="Bytes"/>, with all that it can borrow now.</summary>
    public long BytesMax => OwnBytesMax + node.Replicas.Checkpoints.LendableBytes;

    /// <summary>The memory that the indexes of the job stores use.</summary>
    public long IndexBytes { get; set; }

    /// <summary>The memory that neither the tenants nor the indexes use.</summary>
    public long SpareBytes => Math.Max(0, OwnBytesMax - Bytes);

    public bool IsFull => Bytes >= BytesMax;

    private long OwnBytesMax => node.Options.TenantAndIndexBytesMax - IndexBytes;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (now >= _countLanesAt)
        {
            _countLanesAt = now + CountLanesEveryMs;
            _laneBytes = node.Trigger.CountLaneBytes(now);
        }

        if (now < _countAt)
        {
            return;
        }

        _countAt = now + CountEveryMs;
        _countBytes = 0;
        foreach (var replica in node.Replicas.InOrder)
        {
            _countBytes += (replica.Machine as JobStateMachine)?.CountBytes ?? 0;
        }

        node.Replicas.Checkpoints.Lend(Bytes - OwnBytesMax);
    }

    /// <summary>Returns false if memory is short, and a command would add a record or enlarge one by a step.</summary>
    public bool HasRoomFor(SystemCommand command) => Bytes < BytesMax - (BytesMax / ReservedPart) || command switch
    {
        // A backup's records may fill the reserve too, because they have fitted before.
        RestoreRoute or FillCatalog when !IsFull => true,
        EditRoute edit => !Grows(edit),
        WriteRoute write => !Grows(write.Route),
        PutDatabase put => !Grows(put.Database),
        FillCatalog { Route: { } route } => node.Routes.TryGet(route.Key, out _),
        FillCatalog { Database: { } database } => node.Routes.Databases.Find(database.Name) is not null,
        CreateKey create => !Grows(create),
        _ => true,
    };

    private static bool Grows(int presentBytes, int nextBytes) =>
        presentBytes == 0 || nextBytes / StepBytes > presentBytes / StepBytes;

    /// <summary>An edit that the state machine will refuse gets that refusal.</summary>
    private bool Grows(EditRoute edit)
    {
        var present = Find(edit.Route.Key);
        return (present is not null || edit is PutRoute)
            && new RouteEdit(edit.Route, edit.Fields).TryApply(present, out var next) == RouteEditProblem.None
            && Grows(next);
    }

    /// <summary>A route can always get a limit, because that is how an operator slows it down.</summary>
    private bool Grows(Route next) => Grows(
        CatalogMemory.BytesWithoutPermitsOf(Find(next.Key)), CatalogMemory.BytesWithoutPermitsOf(next));

    /// <summary>A database that has a route is not new, so its limits can still be set.</summary>
    private bool Grows(Database next)
    {
        var databases = node.Routes.Databases;
        var present = databases.RoutesOf(next.Name) > 0 ? databases.Of(next.Name) : databases.Find(next.Name);
        return Grows(CatalogMemory.BytesOf(present), CatalogMemory.BytesOf(next));
    }

    /// <summary>A create removes the expired keys. A repeated request finds its name, and adds nothing.</summary>
    private bool Grows(CreateKey create)
    {
        var keys = node.Routes.Keys;
        using var expired = keys.ExpiredBy(create.Time).GetEnumerator();
        return !keys.ByName.ContainsKey(create.ApiKey.Name) && !expired.MoveNext();
    }

    private Route? Find(RouteKey key) => node.Routes.TryGet(key, out var route) ? route : null;
}
