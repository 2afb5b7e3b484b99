namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>A cluster, and versions of an application with the job type <see cref="Report"/>.</summary>
public abstract class DeploymentTestBase : IAsyncLifetime
{
    private protected const string Records = "timemachine-declarations";
    private protected static readonly Recurrence Daily = new() { Cron = "@daily" };
    private protected static readonly RouteSpec Hook = new() { WebhookUrl = "https://shop.example/hook" };
    private readonly List<Deployment> _all = [];

    private protected TimeMachineTestServer Cluster { get; private set; } = null!;

    private protected RoutesClient Routes => Cluster.Client.Routes();

    private protected SchedulesClient Schedules => Cluster.Client.Schedules("report");

    public async ValueTask InitializeAsync() => Cluster = await TimeMachineTestServer.StartAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var deployment in _all)
        {
            await deployment.DisposeAsync();
        }

        await Cluster.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Its route sends webhooks, so that no worker adds requests.</summary>
    private protected static Action<TimeMachineBuilder> Code(Recurrence? schedule = null, RouteSpec? route = null) =>
        builder => builder.AddJobType<Report>(() => { }, new()
        {
            Route = route ?? Hook,
            Schedule = schedule is null ? null : new(new Report(), schedule),
        });

    private protected Deployment Build(Action<TimeMachineBuilder> code, Action<TimeMachineOptions>? settings = null)
    {
        _all.Add(new Deployment(Cluster, code, settings));
        return _all[^1];
    }

    private protected Task<Deployment> StartAsync(Action<TimeMachineBuilder> code, string? application = null) =>
        Build(code, options => options.Application = application).StartAsync();

    /// <summary>Starts and stops an instance, and returns its warnings about declarations.</summary>
    private protected async Task<List<string>> DeployAsync(Action<TimeMachineBuilder> code, string? application = null)
    {
        var deployment = await StartAsync(code, application);
        await deployment.StopAsync();
        return WarningsOf(deployment);
    }

    private protected static List<string> WarningsOf(Deployment deployment) =>
        [.. deployment.Log.Where(static line => line.Contains("declarations", StringComparison.OrdinalIgnoreCase))];

    private protected async Task<ServiceProvider> ConnectAsync(Action<TimeMachineBuilder> code)
    {
        var services = new ServiceCollection();
        code(services.AddTimeMachine(_ => { }));
        Cluster.AddTo(services);
        var provider = services.BuildServiceProvider();
        await Cluster.ConnectWorkersAsync(provider);
        return provider;
    }

    private protected async Task<RouteSpec> RouteAsync() => (await Routes.GetAsync("report"))!.Spec;

    private protected Task<Schedule?> ScheduleAsync() => Schedules.GetAsync("report");
}

internal sealed record Report;
