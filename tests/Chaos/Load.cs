using System.Diagnostics;

namespace TimeMachine.Chaos;

/// <summary>Jobs that are stored before the run, and others that are created during it. All are due within the run.
/// </summary>
internal sealed class Load(ChaosOptions options, RunJobs jobs, Ledger ledger)
{
    /// <summary>The route of all jobs.</summary>
    public const string Route = "recipient";

    /// <summary>A job that is created during the run is due this much later.</summary>
    public const int LeadMs = 2_000;

    private const int StoreMsMin = 1_000;
    private const int StoredPerMs = 4;
    private readonly List<Task> _creates = [];

    private int AheadCount => AheadPerSecond * options.Seconds;

    private int AheadPerSecond => options.TriggersPerSecond - options.CreatesPerSecond;

    /// <summary>Returns about how long it takes to store jobs, in ms. If it takes longer, the first ones are late.
    /// </summary>
    public static int StoreMsOf(int jobCount) => StoreMsMin + (jobCount / StoredPerMs);

    /// <summary>Returns the settings of the route.</summary>
    public static RouteSpec RouteTo(string url) => RunJobs.RouteTo(url) with { Concurrency = 1_000 };

    /// <summary>Creates the route.</summary>
    public Task RouteToAsync(string url) => jobs.Routes.PutAsync(Route, RouteTo(url));

    /// <summary>Returns when the run can begin, if the jobs of the load and some others are stored now.</summary>
    public long PlanStart(int otherCount = 0) => ledger.NowMs + StoreMsOf(AheadCount + otherCount);

    /// <summary>Stores the jobs that are not created during the run.</summary>
    /// <param name="startMs">When the first is due.</param>
    public Task StoreAheadAsync(long startMs) => jobs.StoreAsync(
        Route,
        Enumerable.Range(0, AheadCount).Select(i => (RunJobs.NameOf('s', i), startMs + (1_000L * i / AheadPerSecond))),
        ledger);

    /// <summary>Creates jobs at an even rate, however long each takes, and waits for the last answer.</summary>
    /// <param name="fault">The creates go on until it has ended, even if the time of the run is over.</param>
    public async Task CreateAsync(Task? fault = null)
    {
        var watch = Stopwatch.StartNew();
        var countMin = options.CreatesPerSecond * options.Seconds;
        for (var i = 0; i < countMin || fault is { IsCompleted: false }; await Task.Delay(1))
        {
            for (; i < watch.ElapsedMilliseconds * options.CreatesPerSecond / 1_000; i++)
            {
                _creates.Add(CreateAsync(RunJobs.NameOf('c', i)));
            }
        }

        await Task.WhenAll(_creates);
    }

    private async Task CreateAsync(string id)
    {
        var triggerMs = ledger.NowMs + LeadMs;
        ledger.NoteAsked(id, triggerMs);
        if (await jobs.CreateQueuedAsync(Route, id, triggerMs) is { } error)
        {
            ledger.Failed.Enqueue($"{id}: {error}");
        }
        else
        {
            ledger.NoteAccepted(id);
        }
    }
}
