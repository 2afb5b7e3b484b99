using TimeMachine.Core.Catalog;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Permits;

namespace TimeMachine.Grains.Hosting;

/// <summary>This node's copy of the stored keys, and the age of its last confirmation when it was sampled.</summary>
/// <param name="Table">The keys, which the node's thread keeps up to date.</param>
/// <param name="SampledAt">The timestamp of the sample.</param>
/// <param name="AgeMs">The age of the confirmation at the sample, in ms; 0 if it does not age.</param>
/// <param name="ClusterTimeMs">The cluster's clock at the sample, in ms since 1970.</param>
internal sealed record KeyCopy(ApiKeyTable Table, long SampledAt, long AgeMs, long ClusterTimeMs)
{
    /// <summary>Samples a node's keys, on its thread. Returns null if they were never confirmed.</summary>
    public static KeyCopy? Of(NodeLoop loop, long sampledAt)
    {
        var core = loop.Core;
        var now = loop.Now;
        core.Gate.IsConfirmed(now);
        if (core.Gate.ConfirmedRequest == 0)
        {
            return null;
        }

        var time = core.TryDueNow(GroupId.System, now, out var due) ? due : core.Clock.Own(now);
        var ageMs = Math.Max(0, now - (core.Gate.ConfirmedUntil - PermitTiming.ConfirmedMs));
        return new KeyCopy(core.Routes.Keys, sampledAt, ageMs, time.Value);
    }
}
