using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace TimeMachine.Clients.Tests.Deployments;

public sealed class DeadJobHealthTests : DeploymentTestBase
{
    [Fact]
    public async Task The_workers_are_degraded_until_their_dead_jobs_are_decided()
    {
        // The job dies without a worker, whose lease could end while the deployment's clock runs.
        var jobs = Cluster.Client.Jobs("report");
        await Routes.PutAsync("report", RouteSpec.ForWorkers);
        await jobs.CreateAsync(new() { Id = "a", Route = "report", Meta = "{}", Delay = TimeSpan.FromMinutes(1) });
        await Routes.DeleteAsync("report", force: true);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(JobState.Dead, (await jobs.GetAsync("a"))!.State);
        var deployment = await StartAsync(static builder => builder.AddJobType<Report>(() => { }));
        HealthCheckResult result = default;

        // The first count needs no clock. A running one could make the worker's own requests look slow.
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!await NamesDeadJobAsync())
        {
            await timer.WaitForNextTickAsync(patience.Token);
        }

        Assert.Equal(HealthStatus.Degraded, result.Status);
        await jobs.CancelAsync("a");

        await deployment.RunUntilAsync(async () => !await NamesDeadJobAsync());

        async Task<bool> NamesDeadJobAsync()
        {
            var check = ActivatorUtilities.CreateInstance<WorkerHealthCheck>(deployment.App.Services);
            result = await check.CheckHealthAsync(new());
            return result.Description?.Contains("report: Dead or unknown jobs: 1.", StringComparison.Ordinal) == true;
        }
    }
}
