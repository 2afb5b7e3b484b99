using System.Linq;
using TimeMachine.Core.Permits;

namespace TimeMachine.Core.SystemGroup;

/// <summary>The first second of a granter, in which the records may not show all units that are taken.</summary>
/// <param name="electedAt">When the granter began.</param>
/// <param name="level">The cluster's feature level at that time.</param>
internal sealed class Takeover(MonoMs electedAt, FeatureLevel level)
{
    private bool _haveAllReported;

    /// <summary>By this time, each earlier cooldown has ended, and each holder with a permit has reported.</summary>
    public MonoMs EndsAt { get; } = electedAt + PermitTiming.RestMs;

    /// <summary>A granter of an older version records no cooldowns. Its last one is over before the level can rise and
    /// the granter can change again: that takes 2 s of reports in a cluster, and two restarts of a single node.
    /// </summary>
    public bool KnowsCooldowns(MonoMs now) => level >= FeatureLevel.Cooldowns || now >= EndsAt;

    /// <summary>Inherited leases precede their record, so only the holders' reports show them.</summary>
    public bool KnowsLeases(MonoMs now) => _haveAllReported || now >= EndsAt;

    /// <summary>Returns true once, when the last node has reported all its shares before <see cref="EndsAt"/>.
    /// </summary>
    public bool TryCompleteReports(NodeRegistry nodes, List<PermitHolder> holders, MonoMs now)
    {
        if (KnowsLeases(now))
        {
            return false;
        }

        _haveAllReported = nodes.List().All(node =>
            node.IsRetired || holders.Exists(holder => holder.Node == node.Node && holder.Adopted > 0));
        return _haveAllReported;
    }
}
