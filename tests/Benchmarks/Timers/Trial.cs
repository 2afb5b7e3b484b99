using System.Diagnostics;
using System.Security.Cryptography;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>One measurement on a new cluster. If a node ends, the result keeps the figures up to then.</summary>
internal sealed record Trial(ChaosCluster Cluster, WatchedCluster Nodes, WorkloadResult Result, TimerOptions Options)
{
    private const int KeyLength = 48;
    private static readonly TimeSpan RestSample = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RestMax = TimeSpan.FromMinutes(5);

    public static async Task<WorkloadResult> RunAsync(string name, TimerOptions options, Func<Trial, Task> measure)
    {
        var settings = WatchedCluster.Adapt(new ChaosOptions
        {
            Directory = Directory.CreateTempSubdirectory("time-machine-timers-").FullName,
            FirstPort = options.FirstPort,
            Silo = options.Silo,
            Copies = options.Copies,
            LimitMib = options.LimitMib,
            ApiKey = RandomNumberGenerator.GetHexString(KeyLength),
        });
        settings = settings with { Settings = [.. settings.Settings, .. options.Settings] };
        try
        {
            using var cluster = await ChaosCluster.StartAsync(settings, options.HasMachines);
            using var nodes = new WatchedCluster(cluster, settings.ApiKey);
            if (!options.IsWatched)
            {
                nodes.Watches.ForEach(static watch => watch.Dispose());
            }

            var trial = new Trial(cluster, nodes, new WorkloadResult(name), options);
            await trial.MeasureAsync(measure);
            return trial.Result;
        }
        finally
        {
            Directory.Delete(settings.Directory, recursive: true);
        }
    }

    /// <summary>Creates the route of jobs. Without a recipient, it is a pull route.</summary>
    public Task PutRouteAsync(SeededJobs jobs, Uri? recipient = null) => Cluster.Client.Routes(jobs.Database).PutAsync(
        jobs.Name, recipient is null ? RouteSpec.ForWorkers : new RouteSpec { WebhookUrl = recipient.AbsoluteUri });

    public ProcessUsage StartUsage() => new(() => Cluster.Nodes.Select(static node => node.ProcessId));

    /// <summary>Measures a figure once for each round.</summary>
    public async Task AddRoundsAsync(string figure, Func<Task<double>> measure)
    {
        for (var round = 0; round < Options.Rounds; round++)
        {
            Result.Add(figure, await measure());
        }
    }

    public async Task FillAsync(SeededJobs jobs, int count)
    {
        var watch = Stopwatch.StartNew();
        await new JobFill(Nodes, jobs).StoreAsync(0, count);
        Result.Add("fill, s", watch.Elapsed.TotalSeconds);
        await Console.Error.WriteLineAsync($"  {count:N0} jobs are stored in process {Cluster.Nodes[0].ProcessId}");
    }

    /// <summary>Waits until the first node has been nearly idle for a while. A large fill leaves merges behind.
    /// </summary>
    public async Task RestAsync()
    {
        using var node = Process.GetProcessById(Cluster.Nodes[0].ProcessId);
        using var timer = new PeriodicTimer(RestSample);
        var watch = Stopwatch.StartNew();
        TimeSpan before;
        do
        {
            before = node.TotalProcessorTime;
            await timer.WaitForNextTickAsync();
            Nodes.RequireRunning();
            node.Refresh();
        }
        while (node.TotalProcessorTime - before > RestSample / 5 && watch.Elapsed < RestMax);

        Result.Add("rest, s", watch.Elapsed.TotalSeconds);
    }

    private async Task MeasureAsync(Func<Trial, Task> measure)
    {
        try
        {
            await measure(this);
            if (!Options.RestartsNodes)
            {
                Nodes.RequireRunning();
            }
        }
        catch (Exception error) when (error is RunFailedException or TimeoutException or TimeMachineException)
        {
            var diagnosis = Nodes.Watches.SelectMany(static watch => watch.Diagnose());
            Result.Problems.Add(string.Join("\n    ", diagnosis.Prepend(error.Message)));
        }

        if (Options.IsWatched)
        {
            Result.Add("memory, MiB", Nodes.Watches.Max(static watch => watch.PeakMib));
            Result.Add("RssAnon, MiB", Nodes.Watches.Max(static watch => watch.AnonymousPeakMib));
        }

        Result.Add("retries", Nodes.RetryCount);
    }
}
