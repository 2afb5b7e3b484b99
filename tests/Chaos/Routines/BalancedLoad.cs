using System.Diagnostics;

namespace TimeMachine.Chaos.Routines;

/// <summary>Creates jobs that are due soon, through the nodes that are ready, as a load balancer would.</summary>
internal sealed class BalancedLoad(ChaosCluster cluster, string collection, Ledger ledger) : IDisposable
{
    private const int LeadMs = 2_000;
    private static readonly TimeSpan ProbeEvery = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ProbeMax = TimeSpan.FromSeconds(2);
    private readonly Dictionary<NodeProcess, TimeMachineClient> _clients = [];
    private readonly RunJobs _patient = new(cluster, collection);
    private volatile TimeMachineClient[] _ready = [];
    private int _refusedCount;

    /// <summary>The creates that a ready node refused or left open, or that found no ready node. A port that has just
    /// closed does not count: nothing was sent, and a load balancer takes the next node.</summary>
    public int RefusedCount => Volatile.Read(ref _refusedCount);

    /// <summary>Why a ready node last refused a create; null if none has.</summary>
    public RequestError? LastRefusal { get; private set; }

    /// <summary>Creates jobs at an even rate, and then waits for the last response.</summary>
    public async Task RunAsync(int perSecond, Func<bool> isOver)
    {
        await ProbeAsync();
        List<Task> open = [KeepProbingAsync(isOver)];
        var watch = Stopwatch.StartNew();
        for (var i = 0; !isOver(); await Task.Delay(1))
        {
            for (; i < watch.ElapsedMilliseconds * perSecond / 1_000; i++)
            {
                open.Add(CreateAsync(i));
            }
        }

        await Task.WhenAll(open);
    }

    public void Dispose() => _clients.Values.ToList().ForEach(static client => client.Dispose());

    private async Task CreateAsync(int number)
    {
        var (id, triggerMs) = (RunJobs.NameOf('c', number), ledger.NowMs + LeadMs);
        ledger.NoteAsked(id, triggerMs);
        if (!await TryOnceAsync(number, RunJobs.JobOf(id, triggerMs, Load.Route)))
        {
            Interlocked.Increment(ref _refusedCount);
            if (await _patient.CreateQueuedAsync(Load.Route, id, triggerMs) is { } error)
            {
                ledger.Failed.Enqueue($"{id}: {error}");
                return;
            }
        }

        ledger.NoteAccepted(id);
    }

    private async Task<bool> TryOnceAsync(int number, JobSpec job)
    {
        var ready = _ready;
        for (var i = 0; i < ready.Length; i++)
        {
            try
            {
                await ready[(number + i) % ready.Length].Jobs(collection, RunJobs.Database)
                    .CreateAsync(job, new ChangeOptions { IdempotencyKey = job.Id });
                return true;
            }
            catch (TimeMachineException failure)
            {
                if (failure.Error is not { Status: null, MayHaveTakenEffect: false })
                {
                    LastRefusal = failure.Error;
                    return false;
                }
            }
        }

        return false;
    }

    private async Task KeepProbingAsync(Func<bool> isOver)
    {
        while (!isOver())
        {
            await Task.Delay(ProbeEvery);
            await ProbeAsync();
        }
    }

    private async Task ProbeAsync()
    {
        var nodes = cluster.Nodes.ToList();
        var areReady = await Task.WhenAll(nodes.Select(node => IsReadyAsync(ClientOf(node))));
        _ready = [.. nodes.Where((_, index) => areReady[index]).Select(ClientOf)];
    }

    private static async Task<bool> IsReadyAsync(TimeMachineClient client)
    {
        using var limit = new CancellationTokenSource(ProbeMax);
        try
        {
            await client.SendAsync(new RestRequest(HttpMethod.Get, "/readyz"), limit.Token);
            return true;
        }
        catch (Exception failure) when (failure is TimeMachineException or OperationCanceledException)
        {
            return false;
        }
    }

    private TimeMachineClient ClientOf(NodeProcess node) => _clients.TryGetValue(node, out var client)
        ? client
        : _clients[node] = new TimeMachineClient(new() { Urls = { node.RestUrl }, RetryFor = TimeSpan.Zero });
}
