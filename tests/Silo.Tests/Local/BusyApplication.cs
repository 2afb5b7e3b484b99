using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>An application with a local node that schedules and runs jobs without a break. It writes their names to
/// the files RECORDS.accepted and RECORDS.ran, and stops when RECORDS.stop exists. A failed call ends it.</summary>
internal static class BusyApplication
{
    public const string Option = "--busy-application";
    private const int CallerCount = 4;
    private static readonly TimeSpan CallEvery = TimeSpan.FromMilliseconds(50);
    private static readonly Lock Gate = new();

    public static async Task<int> RunAsync(string directory, string records, string[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddCommandLine(
            ["TimeMachine:RetryFor=00:05:00", "TimeMachine:LocalNode:Node:AllowUnsafeDisk=true", .. settings]);
        builder.Logging.AddSimpleConsole();
        builder.Services.AddTimeMachine().UseLocalNode(directory)
            .AddJobType((Greeting job) => { Append(records + ".ran", job.Name); });
        builder.Services.AddHealthChecks();
        using var host = builder.Build();
        await host.StartAsync();
        if (builder.Configuration["Health"] is { } file)
        {
            await RecordHealthAsync(host.Services.GetRequiredService<HealthCheckService>(), file);
        }

        var jobs = host.Services.GetRequiredService<IJobScheduler>();
        var callers = Enumerable.Range(0, CallerCount).Select(caller => CallAsync(jobs, records, caller)).ToList();
        await await Task.WhenAny(callers);
        await Task.WhenAll(callers);
        await host.StopAsync();
        return 0;
    }

    /// <summary>Waits until the node is no longer unhealthy, and writes its health to a file.</summary>
    private static async Task RecordHealthAsync(HealthCheckService health, string file)
    {
        using var timer = new PeriodicTimer(CallEvery);
        HealthReportEntry node;
        do
        {
            await timer.WaitForNextTickAsync();
            node = (await health.CheckHealthAsync()).Entries["time-machine-node"];
        }
        while (node.Status == HealthStatus.Unhealthy);

        Append(file, $"{node.Status}: {node.Description}");
    }

    private static async Task CallAsync(IJobScheduler jobs, string records, int caller)
    {
        using var timer = new PeriodicTimer(CallEvery);
        for (var number = 0; await timer.WaitForNextTickAsync() && !File.Exists(records + ".stop"); number++)
        {
            var name = $"{Path.GetFileName(records)}-{caller}-{number}";
            await jobs.ScheduleAsync(new Greeting(name), after: TimeSpan.FromMilliseconds(number % 3 * 500));
            Append(records + ".accepted", name);
        }
    }

    private static void Append(string file, string line)
    {
        lock (Gate)
        {
            File.AppendAllText(file, line + "\n");
        }
    }
}
