using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Nodes;

/// <summary>
/// Draws which version of the program a node runs. In a mixed run nodes begin with the older or the newer one. Later
/// the nodes are upgraded one after the other, some of them by other restarts, and a few are downgraded.
/// </summary>
public sealed class VersionMix : IEventTarget
{
    /// <summary>One ordinary run in this many is mixed.</summary>
    private const int MixedEvery = 4;

    private const long RestartEveryUs = 12_000_000;
    private const long UpgradeUsMin = 20_000_000;
    private const long UpgradeUsMax = 300_000_000;
    private const long QuietUs = 30_000_000;
    private readonly SimRun _run;
    private readonly IReadOnlyList<SimNode> _nodes;
    private readonly Draws _draws;
    private readonly long _upgradeUs;

    /// <summary>Draws whether the run is mixed, and when the nodes are upgraded.</summary>
    public VersionMix(SimRun run, IReadOnlyList<SimNode> nodes, bool isMixed)
    {
        ArgumentNullException.ThrowIfNull(run);
        (_run, _nodes, _draws) = (run, nodes, run.World.Draws.Versions);

        // An old node would delay healing, the first start and a recovery until its upgrade.
        var mayMix = run.Swarm is { HealAfterMs: null, ExpectedNodes: 1, HasDisaster: false }
            and { JudgesLateness: false, SpansMonths: false };
        IsMixed = (_draws.Chance(1, MixedEvery) && mayMix) || isMixed;
        _upgradeUs = _draws.Between(UpgradeUsMin, UpgradeUsMax);
        if (IsMixed)
        {
            run.World.Schedule(_upgradeUs, this, 0);
        }
    }

    /// <summary>Whether the run has nodes of two versions.</summary>
    public bool IsMixed { get; }

    /// <inheritdoc/>
    public int Address => -12;

    private bool IsQuiet => _run.World.NowUs > _run.Swarm.FaultsEndUs - QuietUs;

    /// <summary>Returns the highest level that a new process reads.</summary>
    /// <param name="before">The level of the previous process; null if there was none.</param>
    /// <param name="wasTooOld">Whether that process ended because the cluster's level was higher.</param>
    public FeatureLevel Next(FeatureLevel? before, bool wasTooOld)
    {
        if (!IsMixed || wasTooOld)
        {
            return FeatureLevel.Newest;
        }

        if (before is { } level && IsQuiet)
        {
            return level;
        }

        var isOld = before switch
        {
            null => _draws.Chance(1, 2),
            { } old when old < FeatureLevel.Newest => _run.World.NowUs < _upgradeUs || _draws.Chance(1, 8),
            _ => _draws.Chance(1, 10),
        };
        return isOld ? FeatureLevel.Floor : FeatureLevel.Newest;
    }

    /// <summary>Restarts the next node that runs the older version, once all others are up.</summary>
    public void OnEvent(in SimEvent simEvent)
    {
        if (IsQuiet)
        {
            return;
        }

        var old = _nodes.FirstOrDefault(static node => node.Core is not null && node.LevelMax < FeatureLevel.Newest);
        if (old is not null && _nodes.All(static node => node.Core is not null || node.Host.Life == 0))
        {
            old.Host.Crash(CrashKind.ProcessKill);
        }

        _run.World.Schedule(_run.World.NowUs + RestartEveryUs, this, 0);
    }
}
