// The .NET worker of the scenarios. ../README.md describes its variables, steps and events.
using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using TimeMachine.Client;
using TimeMachine.ScenarioWorker;

var routes = Variable("SCENARIO_ROUTES").Split(',');
var options = new WorkerOptions
{
    Name = Variable("SCENARIO_NAME"),
    Slots = int.Parse(Variable("SCENARIO_SLOTS"), provider: null),
    StopWithin = TimeSpan.FromSeconds(int.Parse(Variable("SCENARIO_STOP_SECONDS"), provider: null)),
};
return Variable("SCENARIO_KIND") == "DotNet" ? await RunStandaloneAsync() : await RunApplicationAsync();

async Task<int> RunStandaloneAsync()
{
    using var stop = new CancellationTokenSource();
    using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
    {
        signal.Cancel = true;
        stop.Cancel();
    });
    var settings = new TimeMachineOptions();
    Configure(settings);
    using var client = new TimeMachineClient(settings);
    var worker = client.Worker(routes.Single(), options with { OnError = (text, _) => Console.Error.WriteLine(text) });
    try
    {
        await worker.RunAsync(Steps.RunAsync, stop.Token);
        return 0;
    }
    catch (Exception error) when (error is TimeMachineException or InvalidOperationException)
    {
        // An unhandled exception would leave a core dump.
        await Console.Error.WriteLineAsync(error.Message);
        return 1;
    }
}

async Task<int> RunApplicationAsync()
{
    var builder = Host.CreateEmptyApplicationBuilder(settings: null);
    builder.Logging.AddSimpleConsole(console => console.SingleLine = true);
    builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout += options.StopWithin);
    var jobs = builder.Services.AddTimeMachine(Configure);
    foreach (var route in routes)
    {
        _ = Variable("SCENARIO_KIND") == "DotNetTyped"
            ? jobs.AddJob<string>("known", route).AddHandler<string, Steps>().AddWorker(route, options)
            : jobs.AddWorker(route, options, _ => Steps.RunAsync);
    }

    using var host = builder.Build();
    _ = WatchAsync(ActivatorUtilities.CreateInstance<WorkerHealthCheck>(host.Services));
    await host.StartAsync();
    await host.WaitForShutdownAsync();
    return Environment.ExitCode;
}

static async Task WatchAsync(IHealthCheck health)
{
    using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
    for (var last = ""; await timer.WaitForNextTickAsync();)
    {
        var result = await health.CheckHealthAsync(new HealthCheckContext());
        var now = result.Status == HealthStatus.Unhealthy ? "unhealthy" : "healthy";
        if (now != last)
        {
            Console.WriteLine($"@health {now}");
        }

        last = now;
    }
}

static void Configure(TimeMachineOptions settings)
{
    Array.ForEach(Variable("TIME_MACHINE_URLS").Split(','), settings.Urls.Add);
    settings.ApiKey = Variable("TIME_MACHINE_KEY");
    settings.Database = Variable("SCENARIO_DATABASE");
}

static string Variable(string name) =>
    Environment.GetEnvironmentVariable(name) ?? throw new InvalidOperationException($"{name} is not set.");
