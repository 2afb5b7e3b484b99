using System.Linq;
using TimeMachine.Core.Permits;

namespace TimeMachine.Core.SystemGroup;

/// <summary>The first second of a granter, in which the records may not show all units that are taken.</summary>
/// <param name="electedAt">When the granter began.</param>
internal sealed class Takeover(MonoMs electedAt)
{
    private bool _haveAllReported;

    /// <summary>By this time, each earlier cooldown has ended, and each holder with a permit has reported.</summary>
    public MonoMs EndsAt { get; } = electedAt + PermitTiming.RestMs;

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
