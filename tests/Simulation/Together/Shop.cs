using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>An application with its own database. It sends one request at a time, so it knows the order of its writes.
/// Deliveries go on meanwhile.</summary>
internal sealed class Shop
{
    private const int LaneCount = 3;
    private int _requestCount;

    public Shop(Tenant tenant, Timeline timeline)
    {
        Tenant = tenant;
        Timeline = timeline;
        Ledger = new Ledger(tenant, timeline);
        Routes = [ShopRoute.Draw("first", Draws), ShopRoute.Draw("second", Draws)];
        Notices = ShopRoute.DrawForNotices(Draws);
        Lanes = [.. Enumerable.Range(1, LaneCount).Select(number => new ShopLane($"lane-{number}", Draws))];
        Works = new WorkDraws(this);
        Schedule = new ShopSchedule(this);
    }

    public Tenant Tenant { get; }

    public Timeline Timeline { get; }

    public Ledger Ledger { get; }

    /// <summary>The routes of its jobs.</summary>
    public List<ShopRoute> Routes { get; }

    public ShopRoute Notices { get; }

    public List<ShopLane> Lanes { get; }

    public WorkDraws Works { get; }

    public ShopSchedule Schedule { get; }

    /// <summary>The jobs of the last list, without notifications and alerts.</summary>
    public List<Job> Listed { get; private set; } = [];

    /// <summary>Whether the last list had an unfinished job of any kind.</summary>
    public bool HasUnfinished { get; private set; }

    /// <summary>Whether a step is under way.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Whether it only waits for its last jobs.</summary>
    public bool IsClosing { get; set; }

    public Draws Draws => Tenant.Draws;

    public World World => Tenant.Cluster.World;

    public long NowUs => World.NowUs;

    public int NextRequest() => ++_requestCount;

    public Period Since(long fromUs) => new(fromUs, NowUs);

    public void Count(JobOperation operation, Work work) => Meetings.Count(World, operation, work);

    public async Task InTurnAsync(Func<Task> step)
    {
        while (IsBusy)
        {
            await Tenant.Cluster.PauseAsync(10, 10);
        }

        IsBusy = true;
        await step();
        IsBusy = false;
    }

    /// <summary>Repeats a request about one job, with one idempotency key, until its outcome is known.</summary>
    /// <returns>Null if the job's state did not allow it.</returns>
    public async Task<(JobReply Reply, Period Request)?> AskAsync(
        JobOperation operation, Func<CollectionJobs, RequestOptions, Task<JobReply>> ask)
    {
        var askedUs = NowUs;
        var options = Tenant.NewOptions();
        var reply = await Tenant.InsistAsync(node => ask(node.Jobs(Tenant.Orders), options));
        Tenant.Trace($"{operation} {reply.Id}: {reply.Error?.Code} {reply.State} version {reply.Version}");
        var isRefused = reply.Error?.Code is ErrorCodes.TooLate or ErrorCodes.Finished or ErrorCodes.MetaDeleted
            or ErrorCodes.NotRedrivable;
        return isRefused || !Tenant.Expect(reply).IsOk ? null : (reply, Since(askedUs));
    }

    /// <summary>Picks a job that was suitable in the last list or is newer, and reads it.</summary>
    /// <returns>Null if there is none, or if it is not suitable now.</returns>
    public async Task<Job?> PickAsync(Func<Job, bool> isSuitable)
    {
        var newest = Ledger.Promises.TakeLast(2).Select(static promise => promise.Id);
        var ids = Listed.Where(isSuitable).Select(static job => job.Id).Concat(newest)
            .Where(Ledger.Current.ContainsKey).ToList();
        if (ids.Count == 0)
        {
            return null;
        }

        // Otherwise the long lanes would get nearly all requests.
        var id = Draws.Pick(Draws.Pick(ids.GroupBy(each => Ledger.Current[each].Position.Request).ToList()).ToList());
        var reply = Tenant.Expect(await Tenant.InsistAsync(node => node.Jobs(Tenant.Orders).GetAsync(id)));
        if (reply.Job is not { } job)
        {
            return null;
        }

        Ledger.Observe(job);
        return isSuitable(job) ? job : null;
    }

    /// <summary>Lists all jobs, and compares them with the ledger.</summary>
    public async Task ReadAllAsync() => Compare(await ListAsync());

    public async Task<Dictionary<string, Job>> ListAsync()
    {
        var query = new JobQuery { Limit = 1_000 };
        var jobs = new List<Job>();
        do
        {
            var page = Tenant.Expect(await Tenant.InsistAsync(node => node.Jobs(Tenant.Orders).ListAsync(query)));
            jobs.AddRange(page.Jobs);
            query = query with { Cursor = page.Cursor };
        }
        while (query.Cursor is not null);

        HasUnfinished = !jobs.TrueForAll(Ledger.IsFinished);
        return jobs.Where(static job => !Arrival.IsIdOfNotice(job.Id)).ToDictionary(static job => job.Id);
    }

    public void Compare(Dictionary<string, Job> jobs)
    {
        Listed = [.. jobs.Values.OrderBy(static job => job.Id, StringComparer.Ordinal)];
        Listed.ForEach(Schedule.Adopt);
        Listed.ForEach(Ledger.Observe);
        var missing = Ledger.Current.Values.FirstOrDefault(promise => !jobs.ContainsKey(promise.Id));
        Tenant.Require(missing is null, "together-lost", $"{missing} is not listed");
    }
}
