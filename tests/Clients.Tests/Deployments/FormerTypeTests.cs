using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>A version of the application has declared the type <see cref="Report"/>, and the next one does not.
/// </summary>
public sealed class FormerTypeTests : DeploymentTestBase
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly Action<TimeMachineBuilder> Former = builder => builder.AddJobType((Report job) => { });

    /// <summary>Its route sends webhooks, so that no worker has problems of its own.</summary>
    private static readonly Action<TimeMachineBuilder> Renamed =
        builder => builder.AddJobType<PaymentTimeout>(() => { }, new() { Route = Hook });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_application_starts_but_is_unhealthy_while_the_types_jobs_are_due(bool hasOtherType)
    {
        await LeaveJobAsync(Former, "report", TimeSpan.Zero);

        var next = await StartAsync(hasOtherType ? Renamed : _ => { });

        var problem = await WaitForAsync(next, HealthStatus.Unhealthy);
        Assert.Contains("set Name = \"report\"", problem, StringComparison.Ordinal);
        await Cluster.Client.Jobs("report").CancelAsync("a");
        await WaitForAsync(next, HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_job_counts_when_it_becomes_due_and_until_its_route_is_paused()
    {
        await LeaveJobAsync(Former, "report", Day);
        var next = await StartAsync(Renamed);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(next)).Status);

        await Cluster.AdvanceAsync(Day);
        await WaitForAsync(next, HealthStatus.Unhealthy);

        await Routes.PauseAsync("report");
        await WaitForAsync(next, HealthStatus.Healthy);
    }

    [Fact]
    public async Task Later_jobs_and_those_of_other_applications_do_not_count()
    {
        await LeaveJobAsync(TypeNamed("later"), "later", Day);
        await LeaveJobAsync(TypeNamed("moved"), "moved", TimeSpan.Zero);
        await LeaveJobAsync(builder => TypeNamed("moved")(builder.AddRoute("foreign", RouteSpec.ForWorkers)),
            "foreign", TimeSpan.Zero, application: "mail");
        await LeaveJobAsync(Former, "report", TimeSpan.Zero);

        var problem = await WaitForAsync(await StartAsync(Renamed), HealthStatus.Unhealthy);

        Assert.StartsWith("Route report:", Assert.Single(problem.Split('\n')), StringComparison.Ordinal);
    }

    private static Action<TimeMachineBuilder> TypeNamed(string name) =>
        builder => builder.AddJobType<Report>(() => { }, new() { Name = name });

    private static Task<HealthCheckResult> CheckAsync(Deployment deployment) =>
        ActivatorUtilities.CreateInstance<WorkerHealthCheck>(deployment.App.Services).CheckHealthAsync(new());

    private static async Task<string> WaitForAsync(Deployment deployment, HealthStatus status)
    {
        HealthCheckResult result = default;
        await deployment.RunUntilAsync(async () => (result = await CheckAsync(deployment)).Status == status);
        return result.Description ?? "";
    }

    /// <summary>The earlier version only declares, so the cluster lists no worker of it.</summary>
    private async Task LeaveJobAsync(
        Action<TimeMachineBuilder> code, string route, TimeSpan delay, string? application = null)
    {
        var earlier = Build(code, options => options.Application = application);
        await earlier.Declarations.ApplyAllAsync(CancellationToken.None);
        await earlier.Declarations.LeaveAsync(CancellationToken.None);
        await Cluster.Client.Jobs(route).CreateAsync(new() { Id = "a", Route = route, Meta = "{}", Delay = delay });
    }
}
