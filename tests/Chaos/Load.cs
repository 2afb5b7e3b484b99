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

    private readonly List<Task> _creates = [];

    /// <summary>Whether the number of open creates is limited, for a run in which all nodes are down.</summary>
    public bool IsQueued { get; init; }

    /// <summary>How many jobs are stored before the run.</summary>
    public int AheadCount => AheadPerSecond * options.Seconds;

    private int AheadPerSecond => options.TriggersPerSecond - options.CreatesPerSecond;

    /// <summary>Creates the route.</summary>
    public Task RouteToAsync(string url) =>
        jobs.Routes.PutAsync(Route, new RouteSpec { WebhookUrl = url, Concurrency = 1_000 });

    /// <summary>Stores the jobs that are not created during the run.</summary>
    /// <param name="startMs">When the first is due.</param>
    public Task StoreAheadAsync(long startMs) => jobs.StoreAsync(
        Route,
        Enumerable.Range(0, AheadCount).Select(i => (RunJobs.NameOf('s', i), startMs + (1_000L * i / AheadPerSecond))),
        ledger);

    /// <summary>Creates jobs at an even rate, however long each takes, and waits for the last answer.</summary>
    public async Task CreateAsync()
    {
        var watch = Stopwatch.StartNew();
        var count = options.CreatesPerSecond * options.Seconds;
        for (var i = 0; i < count;)
        {
            var due = Math.Min(count, watch.ElapsedMilliseconds * options.CreatesPerSecond / 1_000);
            for (; i < due; i++)
            {
                _creates.Add(CreateAsync(RunJobs.NameOf('c', i)));
            }

            await Task.Delay(1);
        }

        await Task.WhenAll(_creates);
    }

    private async Task CreateAsync(string id)
    {
        var triggerMs = ledger.NowMs + LeadMs;
        ledger.NoteAsked(id, triggerMs);
        var create = IsQueued ? jobs.CreateQueuedAsync(Route, id, triggerMs) : jobs.CreateAsync(Route, id, triggerMs);
        if (await create is { } error)
        {
            ledger.Failed.Enqueue($"{id}: {error}");
        }
        else
        {
            ledger.NoteAccepted(id);
        }
    }
}
