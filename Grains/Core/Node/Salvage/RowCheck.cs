using System.Linq;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>Checks salvaged rows against the hash in their meta row. That finds a segment that is missing, outdated or
/// from another store, although all its pages are intact.</summary>
internal static class RowCheck
{
    /// <summary>Returns whether the rows are exactly those of one checkpoint.</summary>
    public static bool AreWhole(SalvagedRows rows, GroupId group, NodeOptions options)
    {
        if (rows.Gaps.Any())
        {
            return false;
        }

        try
        {
            if (group.IsSystem)
            {
                // Loading compares the hash.
                SystemStateMachine.Load(rows, options.System);
                return true;
            }

            var vnode = JobStateMachine.Load(rows, options.Jobs);
            return vnode.RecomputeContentHash() == vnode.ContentHash;
        }
        catch (InvariantViolationException)
        {
            return false;
        }
    }
}
