using System.Collections.Concurrent;
using System.Diagnostics;

namespace TimeMachine.Workers.Tests.Harness;

/// <summary>The database, proxy, gates and workers of one scenario.</summary>
internal sealed class Scenario : IAsyncDisposable
{
    private const int LinesShownMax = 30;
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(150);

    private static readonly TimeSpan Patience = Environment.GetEnvironmentVariable("PATIENCE_SECONDS") is { } seconds
        ? TimeSpan.FromSeconds(int.Parse(seconds, provider: null))
        : TimeSpan.MaxValue;

    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-scenario-").FullName;
    private readonly ConcurrentQueue<ProxiedRequest> _requests = new();
    private readonly List<WorkerProcess> _workers = [];
    private readonly SharedNode _node;
    private FaultProxy _proxy = null!;

    private Scenario(SharedNode node, string database)
    {
        _node = node;
        Jobs = new ScenarioJobs(node.Client, database);
    }

    public ScenarioJobs Jobs { get; }

    /// <summary>The usual settings of its workers.</summary>
    public WorkerStart Usual { get; private set; } = null!;

    /// <summary>The requests of its workers, the oldest first.</summary>
    public IReadOnlyCollection<ProxiedRequest> Requests => _requests;

    /// <summary>Runs before the proxy passes a request on.</summary>
    public Func<ProxiedRequest, Task> Before { get; set; } = _ => Task.CompletedTask;

    /// <summary>Chooses the fault of a request, or null.</summary>
    public Func<ProxiedRequest, Fault?> Faults { get; set; } = _ => null;

    public static async Task<Scenario> StartAsync(SharedNode node, WorkerKind kind, string database)
    {
        var scenario = new Scenario(node, database);
        scenario._proxy = await FaultProxy.StartAsync(node.Url, scenario.ChooseAsync);
        scenario.Usual = new WorkerStart(kind, scenario._proxy.Url, node.Key, database, scenario._directory);
        return scenario;
    }

    /// <summary>Gives a worker the time to do something wrong. No correct result depends on this time.</summary>
    public static async Task PauseAsync(TimeSpan length)
    {
        using var timer = new PeriodicTimer(length);
        await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
    }

    public WorkerProcess Start(WorkerStart? start = null)
    {
        _workers.Add(new WorkerProcess(start ?? Usual));
        return _workers[^1];
    }

    /// <summary>Lets the handlers continue that wait for a gate.</summary>
    public void Open(string gate) => File.WriteAllText(Path.Combine(_directory, gate), "");

    /// <summary>Gives each fault to one of the next requests of a kind.</summary>
    /// <returns>The faults that are left.</returns>
    public IReadOnlyCollection<Fault> Inject(Func<ProxiedRequest, bool> isChosen, params IEnumerable<Fault> faults)
    {
        var left = new ConcurrentQueue<Fault>(faults);
        Faults = request => isChosen(request) && left.TryDequeue(out var fault) ? fault : null;
        return left;
    }

    /// <summary>Counts the events of all its workers.</summary>
    public int Count(string name, string? job = null) => _workers.Sum(worker => worker.Count(name, job));

    public Task WaitForEventAsync(string name, string? job = null, int count = 1) =>
        WaitAsync($"{count} of the event {name} {job}", () => Count(name, job) >= count);

    public Task WaitForRequestsAsync(string what, Func<ProxiedRequest, bool> isChosen, int count = 1) =>
        WaitAsync($"{count} of {what}", () => Requests.Count(isChosen) >= count);

    public Task<SeenJob> WaitForStateAsync(string id, string state) =>
        WaitForJobAsync(id, $"to be {state}", job => job.State == state);

    public async Task<SeenJob> WaitForJobAsync(string id, string what, Func<SeenJob, bool> isSo)
    {
        SeenJob job = null!;
        await WaitAsync($"the job {id} {what}", async () => isSo(job = await Jobs.GetAsync(id)));
        return job;
    }

    public Task WaitForAllDeliveredAsync() => WaitAsync(
        "all jobs to be delivered", async () => (await Jobs.ListAsync()).All(job => job.State == "delivered"));

    /// <returns>Its exit status.</returns>
    public async Task<int> WaitForEndAsync(WorkerProcess worker)
    {
        await WaitAsync("the end of the worker", () => worker.Status is not null);
        return worker.Status!.Value;
    }

    /// <summary>Waits until no pull is open, and none has begun for two seconds.</summary>
    public Task WaitForLastPullAsync() => WaitAsync("the last pull", async () =>
    {
        var pulls = Requests.Where(request => request.IsPull).ToList();
        if (!pulls.TrueForAll(pull => pull.HasEnded))
        {
            return false;
        }

        await PauseAsync(TimeSpan.FromSeconds(2));
        return Requests.Count(request => request.IsPull) == pulls.Count;
    });

    public Task WaitAsync(string what, Func<bool> isSo) => WaitAsync(what, () => Task.FromResult(isSo()));

    /// <summary>Waits for a condition. It fails early if a worker has ended without a signal.</summary>
    public async Task WaitAsync(string what, Func<Task<bool>> isSo)
    {
        var (poll, watch) = (new Poll(), Stopwatch.StartNew());
        while (true)
        {
            var ended = _workers.Find(worker => worker is { IsSignalled: false, Status: not null });
            if (await isSo())
            {
                return;
            }

            Assert.True(ended is null, $"A worker has ended with status {ended?.Status} before {what}.");
            Assert.True(watch.Elapsed < Patience, $"Waited in vain for {what}.");
            await poll.PauseAsync($"Waited in vain for {what}.");
            await PauseAsync(LookEvery);
        }
    }

    /// <summary>Ends the workers. xUnit shows the output only if the scenario has failed.</summary>
    public async ValueTask DisposeAsync()
    {
        TestOutput.KeepNodeLog(_node.NodeDirectory);
        var lines = _workers.SelectMany(Describe).Concat(Requests.TakeLast(LinesShownMax).Select(Describe)).ToList();
        _workers.ForEach(worker => worker.Dispose());
        await _proxy.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
        lines.AddRange((await Jobs.ListAsync()).Take(LinesShownMax).Select(job => $"{job}"));
        lines.ForEach(line => TestContext.Current.TestOutputHelper?.WriteLine(line[..Math.Min(line.Length, 500)]));
    }

    private static IEnumerable<string> Describe(WorkerProcess worker) => worker.Events.TakeLast(LinesShownMax)
        .Select(one => $"@{one.Name} {one.Job} {one.Detail}").Concat(worker.Log.TakeLast(LinesShownMax))
        .Select(line => $"{worker.Start.Name}: {line}");

    private static string Describe(ProxiedRequest request) =>
        $"{request.Operation} {request.Body.ToJsonString()} -> {request.Fault} {request.Response}";

    private async Task<Fault?> ChooseAsync(ProxiedRequest request)
    {
        _requests.Enqueue(request);
        await Before(request);
        return Faults(request);
    }
}
