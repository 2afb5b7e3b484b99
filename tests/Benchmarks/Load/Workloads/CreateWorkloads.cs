using System.Diagnostics;
using System.Net;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using TimeMachine.Chaos;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Benchmarks.Load.Workloads;

/// <summary>The workloads in which no job is due.</summary>
internal static class CreateWorkloads
{
    public const int ColdSeconds = 10;
    private const int OpenPerSecond = 2_000;
    private const int OpenClients = 256;
    private const int OverloadClients = 6_000;
    private const int PendingJobs = 10_000_000;

    public static async Task IdleAsync(Target target, WorkloadResult result)
    {
        // New nodes prepare their logs and compile code, also for the first reading of the metrics.
        await NodeCosts.ReadAsync(target);
        await Task.Delay(TimeSpan.FromSeconds(target.Options.WarmUpSeconds));
        var (before, watch) = (await NodeCosts.ReadAsync(target), Stopwatch.StartNew());
        await Task.Delay(target.Length);
        var costs = (await NodeCosts.ReadAsync(target)).Since(before);
        result.Add("CPU of all nodes, % of a core", 100 * costs.CpuSeconds / watch.Elapsed.TotalSeconds);
        result.Add("context switches/s", costs.Switches / watch.Elapsed.TotalSeconds);
        result.AddEvents(costs);
        result.AddMemory(costs);
    }

    /// <summary>Compares the first ten seconds of a new cluster with ten seconds after the warm-up.</summary>
    public static async Task ColdAsync(Target target, WorkloadResult result)
    {
        var length = TimeSpan.FromSeconds(Math.Min(ColdSeconds, target.Options.Seconds));
        var rate = await MeasureAsync(target, result, () => CreateAsync(target, RawLimits.Clients, length));
        await LoadBenchmark.WarmUpAsync(target, result);
        var warm = await CreateAsync(target, RawLimits.Clients, length);
        result.ExpectNone(warm.FailedCount + warm.RefusedCount, "requests were not served");
        result.AddRatio(rate, "warm creates", warm.PerSecond);
    }

    public static async Task OneClientAsync(Target target, WorkloadResult result)
    {
        var syncs = RawLimits.Syncs(target);
        var rate = await MeasureAsync(target, result, () => CreateAsync(target, 1, target.Length));
        result.AddRatio(rate, "syncs", syncs);
    }

    public static async Task ManyClientsAsync(Target target, WorkloadResult result)
    {
        var livez = await RawLimits.LivezAsync(target);
        var rate = await MeasureAsync(target, result, () => CreateAsync(target, RawLimits.Clients, target.Length));
        result.AddRatio(rate, "livez", livez);
    }

    public static async Task OpenAsync(Target target, WorkloadResult result)
    {
        using var clients = target.Connect(OpenClients);
        await MeasureAsync(target, result, () => Loops.OpenAsync(clients, target.Length, OpenPerSecond, CreateAsync));
    }

    public static async Task ClientAsync(Target target, WorkloadResult result, int callerCount)
    {
        var callers = Enumerable.Repeat(target.Client.Jobs(Target.Collection), callerCount).ToList();
        await Loops.ClosedAsync(callers, target.ExtraWarmUp, CreateAsync);
        var livez = await RawLimits.LivezAsync(target);
        var rate = await MeasureAsync(target, result, () => Loops.ClosedAsync(callers, target.Length, CreateAsync));
        result.AddRatio(rate, "livez", livez);
    }

    public static async Task OrleansAsync(Target target, WorkloadResult result)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client => client
            .UseStaticClustering([.. target.Urls.Select(
                static url => new IPEndPoint(IPAddress.Loopback, url.Port + ChaosCluster.GatewayPortOffset))])
            .UseApiKey(target.Key!)
            .Configure<ClusterOptions>(ids => (ids.ClusterId, ids.ServiceId) = (ChaosCluster.Id, "timemachine")));
        using var host = builder.Build();
        await host.StartAsync();
        var jobs = host.Services.GetRequiredService<IClusterClient>().Jobs(Target.Database, Target.Collection);
        var callers = Enumerable.Repeat(jobs, RawLimits.Clients).ToList();
        await Loops.ClosedAsync(callers, target.ExtraWarmUp, CreateAsync);
        var livez = await RawLimits.LivezAsync(target);
        var rate = await MeasureAsync(target, result, () => Loops.ClosedAsync(callers, target.Length, CreateAsync));
        result.AddRatio(rate, "livez", livez);
        await host.StopAsync();
    }

    public static Task BulkAsync(Target target, WorkloadResult result) => BulkAsync(target, result, JobText.Later);

    public static Task TaggedAsync(Target target, WorkloadResult result) =>
        BulkAsync(target, result, static () => JobText.Tagged(JobText.Later(), Random.Shared.Next(100, 100_000)));

    private static async Task BulkAsync(Target target, WorkloadResult result, Func<string> newJob)
    {
        using var clients = target.Connect(Target.BatchClients);
        var livez = await RawLimits.LivezAsync(target);
        var rate = await MeasureAsync(
            target,
            result,
            () => Loops.ClosedAsync(clients, target.Length, client => CreateManyAsync(client, newJob)),
            Target.BatchJobs);
        result.Add("apply lag at the end, ms", (await NodeCosts.MeasureApplyLagAsync(target)).TotalMilliseconds);
        result.AddRatio(rate, "livez", livez);
        result.AddMemory(await NodeCosts.ReadAsync(target));
    }

    public static async Task OverloadAsync(Target target, WorkloadResult result)
    {
        var peak = (await CreateAsync(target, OpenClients, target.Length / 4)).PerSecond;
        using var clients = target.Connect(OverloadClients);
        var load = await Loops.OpenAsync(clients, target.Length, 2 * peak, CreateAsync);
        result.Add("jobs/s", load.PerSecond);
        result.AddRatio(load.PerSecond, "peak", peak);
        result.AddTimes(load.Served);
        result.Add("refused with 429", load.RefusedCount);
        result.Add("not sent", load.UnsentCount);
        result.ExpectNone(load.FailedCount, "requests failed");
    }

    public static async Task PendingAsync(Target target, WorkloadResult result)
    {
        var before = (await CreateAsync(target, RawLimits.Clients, target.Length)).PerSecond;
        var (count, watch) = (target.Options.Jobs ?? PendingJobs, Stopwatch.StartNew());
        await target.StoreAsync(count, static _ => JobText.LaterSpec());
        result.Add("stored in bulk, jobs/s", count / watch.Elapsed.TotalSeconds);
        var rate = await MeasureAsync(target, result, () => CreateAsync(target, RawLimits.Clients, target.Length));
        result.AddRatio(rate, "earlier creates", before);
        result.AddMemory(await NodeCosts.ReadAsync(target));
    }

    /// <summary>Creates jobs by REST, in a closed loop.</summary>
    public static async Task<LoadResult> CreateAsync(Target target, int clientCount, TimeSpan length)
    {
        using var clients = target.Connect(clientCount);
        return await Loops.ClosedAsync(clients, length, CreateAsync);
    }

    /// <returns>Jobs per second.</returns>
    private static async Task<double> MeasureAsync(
        Target target, WorkloadResult result, Func<Task<LoadResult>> run, int jobsPerRequest = 1)
    {
        var before = await NodeCosts.ReadAsync(target);
        var load = await run();
        var costs = (await NodeCosts.ReadAsync(target)).Since(before);
        result.Add("jobs/s", load.PerSecond * jobsPerRequest);
        result.AddTimes(load.Served);
        result.AddCosts(costs, load.Served.Count * jobsPerRequest);
        result.ExpectNone(load.FailedCount + load.RefusedCount + load.UnsentCount, "requests were not served");
        return load.PerSecond * jobsPerRequest;
    }

    private static ValueTask<int> CreateAsync(RawConnection client) => client.SendAsync(Target.Create, JobText.Later());

    private static async ValueTask<int> CreateAsync(Client.JobsClient jobs) =>
        (await jobs.CreateAsync(JobText.LaterSpec())).IsCreated ? 201 : 200;

    private static async ValueTask<int> CreateAsync(IJobsGrain jobs)
    {
        var reply = await jobs.CreateAsync(new JobSpec
        {
            Id = JobText.NewId(),
            Route = JobText.LaterRoute,
            TriggerTimeMs = JobText.LaterMs(),
            Meta = Encoding.UTF8.GetBytes(JobText.MetaOf(0)),
        });
        return reply.Error is null ? 201 : 0;
    }

    private static async ValueTask<int> CreateManyAsync(RawConnection client, Func<string> newJob)
    {
        var jobs = Enumerable.Range(0, Target.BatchJobs).Select(_ => newJob());
        var status = await client.SendAsync(Target.CreateMany, JobText.ArrayOf(jobs));
        return status == 200 && JobText.CountStored(client.Body) != Target.BatchJobs ? 0 : status;
    }
}
