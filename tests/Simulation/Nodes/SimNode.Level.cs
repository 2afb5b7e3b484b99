using System.Diagnostics.CodeAnalysis;
using TimeMachine.Core.Loop;

namespace TimeMachine.Simulation.Nodes;

/// <content>The version of the program that the node runs.</content>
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
        ? All.Max(static node => node.Core?.Engine.Level ?? FeatureLevel.None)
        : FeatureLevel.None;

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
        _run.World.Count(NodeCounters.LevelsRaised, Versions.IsMixed && expected > FeatureLevel.Floor ? 1 : 0);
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
}
