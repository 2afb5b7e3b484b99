using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Front;

/// <summary>Changes the records of the system group: the route, the database's limits, and API keys.</summary>
internal sealed class RecordSteps(Tenant tenant)
{
    private const int Room = 10;

    /// <summary>Each node may add this fraction of the limit, and one job. See docs/databases.md.</summary>
    private const int SharesPerLimit = 64;

    private static readonly Counter KeyJudged = Counter.Judged("front-key");
    private static readonly Counter QuotaJudged = Counter.Judged("front-quota");
    private static readonly Counter CalmQuotaJudged = Counter.Judged("front-quota in calm");
    private static readonly Counter PatchJudged = Counter.Judged("front-patch");

    /// <summary>It is paused, so the jobs of a backfill wait too.</summary>
    private static readonly RouteSpec Route =
        new() { Id = Tenant.Route, WebhookUrl = "https://recipient.test/hook", IsPaused = true };

    private FrontCluster Cluster => tenant.Cluster;

    public async Task PutRouteAsync()
    {
        var options = tenant.NewOptions();
        tenant.Expect(await tenant.InsistAsync(node => node.Routes(tenant.Database).PutAsync(Route, options)));
    }

    public async Task PutLimitAsync(long? jobsMax)
    {
        var limits = new DatabaseSpec { Name = tenant.Database, JobsMax = jobsMax };
        var options = tenant.NewOptions();
        tenant.Expect(await tenant.InsistAsync(node => node.Databases.PutAsync(limits, options)));
    }

    /// <summary>Two patches of different fields must both last.</summary>
    public async Task PatchRouteAsync()
    {
        var wanted = Route with
        {
            TimeoutMs = 1_000 + tenant.Draws.Index(9_000),
            AttemptsMax = 1 + tenant.Draws.Index(9),
        };
        await Task.WhenAll(PatchAsync(wanted, RouteFields.TimeoutMs), PatchAsync(wanted, RouteFields.AttemptsMax));
        var read = tenant.Expect(await tenant.InsistAsync(node => node.Routes(tenant.Database).GetAsync(Route.Id)));
        var isKept = read.Route?.TimeoutMs == wanted.TimeoutMs && read.Route?.AttemptsMax == wanted.AttemptsMax;
        tenant.Require(isKept, "front-patch", "an acknowledged patch of the route is missing");
        Cluster.World.Count(PatchJudged);
    }

    /// <summary>Leaves room for a few jobs, and sends many more.</summary>
    public async Task FillQuotaAsync()
    {
        // The usage follows a change within seconds.
        await Cluster.PauseAsync(5_000, 5_000);
        var before = tenant.Expect(await tenant.InsistAsync(node => node.Databases.GetAsync(tenant.Database)));
        var limit = before.Database!.JobCount + Room;
        var waitingCount = tenant.Waiting.Count;
        await PutLimitAsync(limit);
        var steps = new JobSteps(tenant);
        await steps.CreateBatchAsync(4 * Room);
        await PutLimitAsync(jobsMax: null);

        var isJudged = Cluster.IsCalm;
        var addedCount = tenant.Waiting.Count - waitingCount;
        var addedMax = Room + (Cluster.Nodes.Count * ((limit / SharesPerLimit) + 1));
        var isRight = addedCount >= Room && addedCount - steps.AddedWithoutLimitCount <= addedMax;
        tenant.Require(!isJudged || isRight, "front-quota", $"{addedCount} jobs fit into {Room}");
        Cluster.World.Count(isRight ? QuotaJudged : Excuses.UncountedJobs);
        Cluster.World.Count(CalmQuotaJudged, isJudged ? 1 : 0);
    }

    /// <summary>Each node that trusts its keys accepts a new one, and no node accepts a deleted one.</summary>
    public async Task UseKeyAsync()
    {
        var spec = new ApiKeySpec { Name = tenant.NewName($"{tenant.Database}-key"), Scopes = ["cluster:read"] };
        var created = await tenant.AnyNode.Keys.CreateAsync(spec);
        if (Tenant.IsPassing(created) || tenant.Expect(created).Key is not { Id: var id })
        {
            return;
        }

        RequireKey(id, isAccepted: true);
        if ((await tenant.InsistAsync(node => node.Keys.DeleteAsync(id))).IsOk)
        {
            RequireKey(id, isAccepted: false);
            Cluster.World.Count(KeyJudged);
        }
    }

    /// <summary>An empty database is deleted, and one with a route is not. A member is never forgotten.</summary>
    public async Task RemoveRecordsAsync()
    {
        var empty = new DatabaseSpec { Name = tenant.NewName($"{tenant.Database}-empty"), JobsMax = 1 };
        var put = tenant.NewOptions();
        tenant.Expect(await tenant.InsistAsync(node => node.Databases.PutAsync(empty, put)));
        var delete = tenant.NewOptions();
        if ((await tenant.InsistAsync(node => node.Databases.DeleteAsync(empty.Name, delete))).IsOk)
        {
            var read = tenant.Expect(await tenant.InsistAsync(node => node.Databases.GetAsync(empty.Name)));
            tenant.Require(read.Version == 0, "front-removal", "a deleted database has its limits");
        }

        var refused = tenant.NewOptions();
        var own = await tenant.InsistAsync(node => node.Databases.DeleteAsync(tenant.Database, refused));
        tenant.Require(!own.IsOk, "front-removal", "a database with a route was deleted");
        if (Cluster.IsCalm && Cluster.Nodes[0].Core is { } member)
        {
            var forgotten = await Cluster.Doors[0].AskAsync(new ForgetNode { Node = member.Self });
            tenant.Require(!forgotten.IsOk, "front-removal", "a running member was forgotten");
        }
    }

    private async Task PatchAsync(RouteSpec route, RouteFields field)
    {
        var options = tenant.NewOptions();
        tenant.Expect(await tenant.InsistAsync(node => node.Routes(tenant.Database).PatchAsync(route, field, options)));
    }

    private void RequireKey(string id, bool isAccepted)
    {
        foreach (var node in Cluster.Nodes)
        {
            var accepts = FrontGrains.KeysOf(node, Cluster.Run.Tasks.Time)?.Keys.Any(stored => stored.Key.Id == id);
            tenant.Require(accepts != !isAccepted, "front-key", $"node {node.Name} accepts key {id}: {accepts}");
        }
    }
}
