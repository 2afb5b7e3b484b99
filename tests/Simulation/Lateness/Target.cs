using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Lateness;

/// <summary>A route, and its recipient or its only worker.</summary>
internal sealed class Target(Route route)
{
    /// <summary>The first lease of the workers that send no receipts.</summary>
    public const int PlainLeaseMs = 2_000;

    public Route Route => route;

    public WebhookKind Kind { get; init; }

    /// <summary>When the route opens, in true time. Lateness counts from there.</summary>
    public long OpensUs { get; init; }

    /// <summary>The node on which the worker pulls; 0 for a webhook.</summary>
    public int Home { get; private init; }

    public bool SendsReceipts { get; private init; }

    /// <summary>Whether the nodes learn that a job has arrived, by a response or by a receipt.</summary>
    public bool ConfirmsArrivals => !route.IsPull || SendsReceipts;

    /// <summary>Whether the worker takes all jobs that it can get, and ends none. They share one vnode.</summary>
    public bool IsHoarding { get; private init; }

    /// <summary>Whether the worker is running jobs, and so has no room.</summary>
    public bool IsBusy { get; set; }

    /// <summary>Returns a webhook route, a hoarding worker, and two workers for each node. No job may fail once.
    /// </summary>
    public static List<Target> AllOf(int nodeCount)
    {
        var hoard = PullRoute("hoard", kind: 0) with { AttemptsMax = WorkPlan.AttemptsMax };
        List<Target> all = [new(WebhookKinds.Hook("hook")), new(hoard) { Home = 1, IsHoarding = true }];
        for (var node = 1; node <= nodeCount; node++)
        {
            all.Add(new(PullRoute($"plain-{node}", node) with { LeaseMs = PlainLeaseMs }) { Home = node });
            all.Add(new(PullRoute($"receipts-{node}", node + 1)) { Home = node, SendsReceipts = true });
        }

        return all;
    }

    private static Route PullRoute(string id, int kind) => WorkPlan.Routes[kind % WorkPlan.Routes.Count] with
    {
        Key = RouteKey.Of(WorkPlan.Database, id),
        LeaseMs = WorkPlan.TimeoutMs,
        AttemptsMax = 1,
    };
}
