using System.IO;
using System.Linq;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <content>Startup: reads the identity, recovers the log and opens the replicas.</content>
public sealed partial class NodeLoop
{
    private readonly Dictionary<GroupId, IReplicaStore> _stores = [];

    /// <summary>Damaged replicas that may exist nowhere else, by group. They are left as they are until a leader wants
    /// another replica of the group here, which proves that its peers have everything.</summary>
    public IReadOnlyDictionary<GroupId, ReplicaId> Stopped => _stopped;

    /// <summary>Replicas whose log or rows were damaged at startup. They are rebuilt under other ids.</summary>
    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> LostAtStart => _lostAtStart;

    private readonly List<(GroupId Group, ReplicaId Replica)> _lostAtStart = [];
    private readonly Dictionary<GroupId, ReplicaId> _stopped = [];
    private long _formedBy;
    private bool _isLogDamaged;
    private bool _isNoting;
    private bool _hasNoteFailed;

    private NodeCore Recover()
    {
        using var images = _disk.ReadLog();
        var recovered = LogRecovery.Recover(LogOptionsOf(), images.All, Now, StoredCheckpoints.Of(ReadPoint));
        if (recovered.Log is { } log && log.Level > _options.Node.Engine.LevelMax)
        {
            throw new VersionTooOldException(log.Level, _options.Node.Engine.LevelMax);
        }

        var isLost = IsLost(recovered);
        StartChecks.CheckReadable(images.All, recovered, isLost, _options);
        if (isLost)
        {
            recovered = BeginWithoutLog(recovered);
        }

        if (recovered.Log is null)
        {
            throw new InvalidDataException(
                $"The log in '{_options.LogDirectory}' is not one that this version reads: {recovered.Status}.");
        }

        _observer.OnRecovered(recovered);
        _logGrowth.Begin(recovered.Log);
        _isLogDamaged = recovered.DamageCount > 0 || images.All.Any(static image => image.BadSectors.Count > 0);
        var dead = recovered.DeadReplicas.Select(replica => replica.Replica);
        var engine = new MultiRaft(_options.Node.Engine, _options.Self, recovered.Log, dead, _options.Seed);
        var core = new NodeCore(_options.Node, engine, Identity.Tag, _options.Seed);
        foreach (var group in recovered.Groups)
        {
            StartChecks.CheckHome(group.Replica, StartChecks.NewestConfigurationOf(group), _options);
        }

        FindKept(recovered.Groups.Select(static group => (group.Group, group.Replica)));
        if (IsLogLost)
        {
            return core;
        }

        _rows.Configure(recovered.Groups.All(IsKnownAlone));

        // Nothing is given up before all stores are open, so an error here leaves every replica as it is.
        var groups = StopThoseWithoutRows(recovered.Groups);
        var damages = groups.Select(OpenStore).ToList();

        // The stores are opened first: they need little room, and the log takes all the room that it finds.
        while (engine.Log.TryTakePrepare(Now, out var prepare))
        {
            engine.OnPrepared(prepare.Slot, _disk.TryPrepareNow(prepare.Slot), Now);
        }

        foreach (var (group, damage) in groups.Zip(damages))
        {
            Open(core, group, damage);
        }

        return core;
    }

    private LogOptions LogOptionsOf() => _options.Log with { LogId = Identity.Tag };

    /// <summary>Reads the checkpoint of a store that is not open; null if it is missing, damaged or empty.</summary>
    private AppliedPoint? ReadPoint(GroupId group, ReplicaId replica)
    {
        try
        {
            using var store = _rows.List().Contains((group, replica)) ? _rows.Open(group, replica) : null;
            return store is not null && AppliedPoint.TryRead(store.Rows, out var point) ? point : null;
        }
        catch (RowsDamagedException)
        {
            // The replica is judged when its store is opened.
            return null;
        }
    }

    /// <summary>Returns whether a replica may be the only copy. A damaged log may have lost a change of the members.
    /// </summary>
    private bool IsAlone(RecoveredGroup group) =>
        (group.Status != GroupCondition.Ok && StartChecks.IsOfFormation(group.Replica, _options))
        || (KnownConfigurationOf(group)?.IsOnlyVoter(group.Replica) ?? false);

    private Configuration? KnownConfigurationOf(RecoveredGroup group) =>
        StartChecks.NewestConfigurationOf(group) ?? ReadPoint(group.Group, group.Replica)?.Configuration;

    private void Open(NodeCore core, RecoveredGroup group, string? damage)
    {
        var store = _stores.GetValueOrDefault(group.Group);
        var hasPoint = store is not null && AppliedPoint.TryRead(store.Rows, out _);
        var keptBytes = _options.Node.Engine.EntryBytesMax / 2 / (_options.Node.VNodeCount + 1);
        var judged = ReplicaRecovery.Judge(group, hasPoint ? store!.Rows : null, core.Engine.Arena, keptBytes);
        if (judged.Verdict == ReplicaVerdict.LacksRows)
        {
            core.Engine.Open(judged.Start, restart: null, Now);
        }

        if (judged.Verdict != ReplicaVerdict.Open)
        {
            var mismatch = group.Status == GroupCondition.Ok ? "its rows do not match its log" : "its log is damaged";
            LoseAtStart(core, group, damage ?? mismatch);
            return;
        }

        if (store is null)
        {
            // The rows are a cache of the log, and this log is complete.
            NoteLoss(group.Group, group.Replica, ReplicaRepair.FromLog, damage!);
            _rows.SetAside(group.Group, group.Replica);
            _stores[group.Group] = store = _rows.Open(group.Group, group.Replica);
        }

        try
        {
            Resume(core, judged, store);
        }
        catch (RowsDamagedException found)
        {
            // The state machine reads some rows when it is loaded.
            LoseAtStart(core, group, found.Message);
            return;
        }

        _checkpoints[group.Group] = judged.Point.Index;
        _observer.OnOpened(core, group.Group, group.Entries);
    }

    private void Resume(NodeCore core, in RecoveredReplica judged, IReplicaStore store)
    {
        while (!core.Open(judged, store.Rows, Now))
        {
            if (!core.Engine.Log.TryTakeSpare(out var slot))
            {
                throw new DiskFullException(
                    $"no room for the log of group {judged.Start.Group} in '{_options.LogDirectory}'");
            }

            core.Engine.OnPrepared(slot, _disk.TryPrepareNow(slot), Now);
        }
    }

    /// <summary>The engine has the replica open if its log is intact.</summary>
    private void LoseAtStart(NodeCore core, RecoveredGroup group, string reason)
    {
        var isEmpty = _stores.Remove(group.Group, out var store) && !AppliedPoint.IsIn(store.Rows);
        store?.Dispose();
        if (core.Engine.Find(group.Group) is { } raft)
        {
            if (MayRepair(raft))
            {
                BeginRepair(core, group, isEmpty, reason);
                return;
            }

            core.Engine.Close(group.Group);
        }

        if (IsAlone(group))
        {
            _stopped.Add(group.Group, group.Replica);
            NoteLoss(group.Group, group.Replica, ReplicaRepair.None, reason);
            return;
        }

        core.Engine.Retire(group.Group, group.Replica);
        _lostAtStart.Add((group.Group, group.Replica));
        _toSetAside.Add(group.Replica);
        NoteLoss(group.Group, group.Replica, ReplicaRepair.FromPeers, reason);
    }

    /// <returns>Null, or the damage that keeps the store from opening.</returns>
    private string? OpenStore(RecoveredGroup group)
    {
        try
        {
            _stores[group.Group] = _rows.Open(group.Group, group.Replica);
            StartChecks.CheckFormat(group.Group, _stores[group.Group].Rows, _options);
            return null;
        }
        catch (RowsDamagedException damage)
        {
            _stores.Remove(group.Group, out var store);
            store?.Dispose();
            return damage.Message;
        }
    }

    /// <summary>Creates the first replicas of a new disk. Replicas left by an earlier start that crashed have never
    /// sent a message.</summary>
    private void FormIfNew()
    {
        if (_options.Formation is null || Identity.IsFormed)
        {
            return;
        }

        foreach (var (group, replica, configuration) in _options.Formation(Identity))
        {
            if (Core.Engine.Find(group) is null && !_stopped.ContainsKey(group) && !Core.Engine.IsDead(replica))
            {
                var isCreated = Create(group, replica, configuration);
                DiskFullException.ThrowIf(!isCreated, "The disk has no room for the log of a new node.");
                _formedBy = long.MaxValue;
            }
        }
    }

    private bool Create(GroupId group, ReplicaId replica, Configuration configuration)
    {
        // The log has no record of this id, so its rows are those of a creation that a crash interrupted.
        _orphans.Remove((group, replica));
        _rows.Delete(group, replica);
        var store = _rows.Open(group, replica);
        if (!Core.Create(group, replica, configuration, store.Rows, Now))
        {
            store.Dispose();
            return false;
        }

        _stores[group] = store;
        _checkpoints[group] = default;
        _observer.OnOpened(Core, group, []);
        return true;
    }

    private void CloseStores()
    {
        foreach (var store in _stores.Values.Concat(_closing.Keys))
        {
            store.Dispose();
        }
    }
}
