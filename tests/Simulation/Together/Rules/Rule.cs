using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>A rule of these runs, with the count of its verdicts. docs/develop/together.md explains each.</summary>
/// <param name="name">The name in violations.</param>
internal sealed class Rule(string name)
{
    public static readonly Rule Invented = new("together-invented");
    public static readonly Rule Lost = new("together-lost");
    public static readonly Rule Doubled = new("together-doubled");
    public static readonly Rule Stale = new("together-stale");
    public static readonly Rule Notice = new("together-notice");
    public static readonly Rule Alert = new("together-alert");
    public static readonly Rule Order = new("together-order");
    public static readonly Rule Places = new("together-places");
    public static readonly Rule Gap = new("together-gap");
    public static readonly Rule Covered = new("together-covered");
    public static readonly Rule Hidden = new("together-hidden");
    public static readonly Rule Early = new("together-early");
    public static readonly Rule Late = new("together-late");

    /// <summary>Its type makes the report list the counters above, even if no run has touched them.</summary>
    public static readonly Counter Verdicts = Counter.Total("verdicts of the together rules");

    private readonly Counter _judged = Counter.Judged(name);

    public void Require(Shop shop, bool holds, Func<string> otherwise)
    {
        shop.World.Count(_judged);
        shop.World.Count(Verdicts);
        if (!holds)
        {
            shop.Tenant.Require(false, name, otherwise());
        }
    }

    /// <summary>Judges the timing of an attempt, if no fault overlaps it. A fault can delay an attempt on its way for
    /// any time.</summary>
    public void RequireBetweenFaults(Shop shop, Period attempts, bool holds, Func<string> otherwise)
    {
        if (!shop.Timeline.HasFault(attempts))
        {
            Require(shop, holds, otherwise);
        }
    }
}
