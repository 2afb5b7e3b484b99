using System.Diagnostics.CodeAnalysis;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <content>The version of the program that the node runs, and checks of what it receives.</content>
public sealed partial class SimNode
{
    private FeatureLevel? _levelMax;
    private FeatureLevel _levelMaxEver;
    private bool _isTooOld;

    /// <summary>Draws the version of each process.</summary>
    public required VersionMix Versions { get; init; }

    /// <summary>The highest level that the present process reads, or the last one if the node is down.</summary>
    public FeatureLevel LevelMax => _levelMax ?? FeatureLevel.Newest;

    /// <summary>The plan's copy of the cluster's level, which may be unreadable during the faults. A node that is too
    /// old to be admitted learns the level in no other way.</summary>
    private FeatureLevel LevelOfPlan => LevelMax < FeatureLevel.Newest && _run.World.NowUs > _run.Swarm.FaultsEndUs
        ? All.Max(static node => node.Core?.Engine.Level ?? FeatureLevel.First)
        : FeatureLevel.First;

    /// <summary>Checks, some time after the faults, that the node works at the highest level that all nodes read.
    /// </summary>
    public void CheckLevel()
    {
        var members = All.Where(node => _plan.Nodes.Contains(new NodeId(node.Host.Address))).ToList();
        if (Core is not { } core || !members.Contains(this) || members.Exists(static node => node.Core is null))
        {
            return;
        }

        var expected = members.Min(static node => node.LevelMax);
        _run.World.Count(NodeCounters.LevelsRaised, Versions.IsMixed && expected > FeatureLevel.First ? 1 : 0);
        if (core.Engine.Level != expected)
        {
            _run.World.Violate("level", $"node {Id} works at level {core.Engine.Level}, all nodes read {expected}");
        }
    }

    private void BeginVersion()
    {
        var before = _levelMax;
        _levelMax = Versions.Next(before, _isTooOld);
        _isTooOld = false;
        _levelMaxEver = LevelMax > _levelMaxEver ? LevelMax : _levelMaxEver;
        if (before != _levelMax)
        {
            _run.World.Count(NodeCounters.VersionChanges, before is null ? 0 : 1);
            _run.World.Trace($"node {Id} reads level {LevelMax}");
        }
    }

    /// <summary>Opens the disk. A version that cannot read the cluster's level leaves the disk as it is.</summary>
    private bool TryOpenLoop([NotNullWhen(true)] out NodeLoop? loop)
    {
        loop = null;
        if (IsKeptDown)
        {
            Host.Die();
            return false;
        }

        Opening?.Invoke();
        try
        {
            loop = new NodeLoop(WithScrubs(LoopOptionsOf()), new LoopPorts
            {
                Clock = this,
                Disk = _disk!,
                Rows = _rows!,
                Scrub = ScrubDisk,
                Background = _background,
                Outlets = this,
                Observer = this,
            });
        }
        catch (VersionTooOldException error)
        {
            _run.World.Trace($"node {Id} does not start: {error.Message}");
            _hasUnopened = IsDiskTouched;
            EndTooOld();
        }
        catch (InvalidDataException refused)
        {
            Refuse(refused);
        }

        return loop is not null;
    }

    /// <summary>Ends a node that cannot read the cluster's level, as the product's process does.</summary>
    private bool EndIfTooOld(NodeLoop loop)
    {
        var missing = loop.Core.Engine.LevelMissing > LevelMax ? loop.Core.Engine.LevelMissing : LevelOfPlan;
        if (missing <= LevelMax)
        {
            return false;
        }

        _run.World.Trace($"node {Id} ends: the cluster is at level {missing}");
        EndTooOld();
        return true;
    }

    private void EndTooOld()
    {
        // The level rises only when each node of the cluster reads it. So only a downgraded node can be too old, or one
        // that the system group has not admitted yet.
        var isMember = _confirmedBy.Value > 0 && _plan.Nodes.Contains(Id);
        if (isMember && LevelMax == _levelMaxEver)
        {
            _run.World.Violate("level-early", $"node {Id} takes part and reads level {LevelMax}, the cluster went on");
        }

        _isTooOld = true;
        _run.World.Count(NodeCounters.TooOld);
        Host.Die();
    }

    /// <summary>Checks that the node's version knows the kind of each message. The simulator has its own record of what
    /// that version reads.</summary>
    private void CheckKind(in SimMessage message)
    {
        if (LevelMax == FeatureLevel.Newest || message.Lane != MessageLane)
        {
            return;
        }

        NodeMessage.TryDecode(message.Bytes, out var decoded);
        var lastKind = LevelMax.Value switch
        {
            0 => NodeMessageKind.DatabaseUsage,
            1 => NodeMessageKind.OpenAttempts,
            2 => NodeMessageKind.UsageCheck,
            3 => NodeMessageKind.PullSupply,
            4 => NodeMessageKind.Contacts,
            _ => NodeMessageKind.HashResponse,
        };
        if (decoded.Kind > lastKind)
        {
            _run.World.Violate("unknown-kind", $"node {Id} gets a message of kind {decoded.Kind}");
        }
    }

    /// <summary>Checks that the node's version can read each entry in its log.</summary>
    private void CheckEntries(RaftCore raft, RaftReady ready)
    {
        if (LevelMax == FeatureLevel.Newest || raft.Group.IsSystem)
        {
            return;
        }

        for (var index = ready.PersistFirst; index <= ready.PersistLast; index += 1)
        {
            if (raft.Log.TryGet(index, out var entry) && entry.Kind == EntryKind.Commands
                && CommandBatch.TryDecode(entry.Payload, out var commands) == ErrorCode.None
                && (CommandBatch.RulesOf(entry.Payload.Span) > LevelMax
                    || commands.Any(IsUnknown) || (LevelMax.Value < 6 && commands.Any(IsOfLevel6))
                    || (LevelMax.Value < 5 && commands.Any(IsOfLanes))))
            {
                _run.World.Violate("unknown-kind", $"node {Id} cannot read entry {entry.Index} of group {raft.Group}");
            }
        }
    }

    private bool IsUnknown(JobCommand command) => LevelMax.Value switch
    {
        0 => command is WriteJob { Content: { Trace.IsNone: false } or { Tags.IsEmpty: false } }
            or ScheduleCommand or AdvanceSchedule or PutOperation or AdvanceOperation,
        1 => command is PutOperation { SeenStart: not null } or { Kind: > JobCommandKind.AdvanceOperation }
            || HasFieldOfLevel3(command),
        2 => command.Kind > JobCommandKind.BackfillRun || HasFieldOfLevel3(command),
        3 => command is ClaimJob { AwaitsReceipt: true },
        4 => command.Kind > JobCommandKind.Debounce || (command is SettleLease settle && settle.TraceId != 0),
        _ => false,
    };

    private static bool IsOfLevel6(JobCommand command) =>
        command is PutSchedule { Definition.ReplacesRetries: true } or EndJobWithoutRoute { RouteCreated.Value: > 0 };

    private bool IsOfLanes(JobCommand command) =>
        command is { HasDelay: true } or WriteJob { Content.KeepsLaneLimits: true } or FixLane or RewindLanes
        || (LevelMax.Value < 4
            && command is AdvanceLane or GiveUpJob or DebounceJob or WriteJob { Content.Lane.IsSet: true });

    private static bool HasFieldOfLevel3(JobCommand command) => command is AdvanceSchedule { CutsDelay: true }
        or PutSchedule { Switch: not null }
        or PutSchedule { Definition: { PausesWithRoute: true } or { Timetable: not { Dialect: 0, Calendar: null } } };
}
