using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains.Cluster;

/// <summary>Connects the node with the code of its process that watches the SQL database. Any thread may use it.
/// </summary>
public sealed class SqlState
{
    /// <summary>The error for a plan that <see cref="Accepts"/> refuses.</summary>
    internal const string StalePlan = "The SQL database does not have the cluster's current plan.";

    private readonly LocalNode _local;
    private readonly RouteSeal _seal;
    private volatile ClusterPlan? _seen;
    private volatile string _warning = "";
    private volatile bool _isForeign;

    internal SqlState(LocalNode local, RouteSeal seal, ClusterPlan? planOnDisk)
    {
        _local = local;
        _seal = seal;
        _seen = planOnDisk;
    }

    /// <summary>A sentence for the cluster's health: the database is unusable, or was repaired a short time ago. Empty
    /// otherwise.</summary>
    public string Warning { get => _warning; set => _warning = value; }

    /// <summary>Whether the database holds another cluster. The node then neither adopts its plan nor changes it.
    /// </summary>
    public bool IsForeign { get => _isForeign; set => _isForeign = value; }

    /// <summary>The newest plan that the node uses or has seen; null for a new node.</summary>
    public ClusterPlan? Plan => (_seen, _local.Plan) is var (seen, used) && (seen?.Revision ?? 0) < used?.Revision
        ? used
        : seen;

    /// <summary>Notes a plan from the database.</summary>
    public void Note(ClusterPlan plan) => _seen = plan;

    /// <summary>Notes that the database has this plan, and has needed no repair lately.</summary>
    public void NoteHealthy(int planRevision) => _local.PlanNews.OnChecked(planRevision);

    /// <summary>Finds the routes that need the default encryption key. Returns <paramref name="last"/> if the node
    /// has no later routes.</summary>
    public KeyUse FindUseOfDefaultKey(KeyUse last)
    {
        if (_local.Host?.Routes is not { } routes || routes.Revision.Value <= last.Revision)
        {
            return last;
        }

        var revision = routes.Revision.Value;
        var found = routes.List().Where(route => !route.IsDeleting && _seal.NeedsLastKey(route)).ToList();
        return last with
        {
            Revision = revision,
            RouteCount = found.Count,
            Routes = [.. found.Take(KeyUse.RoutesMax).Select(static route => route.Key.ToString())],
        };
    }

    /// <summary>Waits until the node has another plan, or later routes than <paramref name="use"/>. It ends at once if
    /// the node is not open, and is canceled if the node closes.</summary>
    public Task WaitForChangeAsync(ClusterPlan plan, KeyUse use) => _local.Host is { } host
        ? host.WaitForNewsAsync(() => !ReferenceEquals(Plan, plan) || host.Routes.Revision.Value > use.Revision)
        : Task.CompletedTask;

    /// <summary>Returns whether a plan from the database is safe to use and to change.</summary>
    /// <param name="stored">The plan.</param>
    /// <param name="known">The value of <see cref="Plan"/> before the plan was read.</param>
    internal bool Accepts(ClusterPlan? stored, ClusterPlan? known) =>
        !IsForeign && (known is null || PlanMerge.Covers(stored, known));
}
