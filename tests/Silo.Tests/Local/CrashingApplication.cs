using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>An application with a local node, some jobs that end its process, and harmless ones without retries. It
/// stops by itself once no job is left, and prints the state of each.</summary>
/// <remarks>The jobs that crash have one slot, so each finds harmless jobs that an earlier one has hit.</remarks>
internal static class CrashingApplication
{
    public const string Option = "--crashing-application";
    public const int HarmlessCount = 3;

    /// <summary>Long enough for a harmless job to be running at each crash, unless its worker prevents that.</summary>
    private static readonly TimeSpan HarmlessFor = TimeSpan.FromMilliseconds(700);

    /// <param name="arguments">The settings <c>Directory</c> and <c>Retries</c>. With <c>Crashes</c>, it schedules
    /// the harmless jobs, and that many of the others.</param>
    public static async Task<int> RunAsync(string[] arguments)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        string[] defaults = ["TimeMachine:RetryFor=00:05:00", "TimeMachine:LocalNode:Node:AllowUnsafeDisk=true"];
        var settings = builder.Configuration.AddCommandLine([.. defaults, .. arguments]).Build();
        var scheduled = new TaskCompletionSource();
        builder.Logging.AddSimpleConsole();
        builder.Services.AddTimeMachine().UseLocalNode(settings["Directory"]!)
            .AddJobType<Harmless>(WorkAsync, new() { Name = "harmless", Retries = RetryPlan.None })
            .AddJobType<Crash>(() => CrashAsync(scheduled.Task), new()
            {
                Name = "crash",
                Retries = new(settings.GetValue<int>("Retries"), over: TimeSpan.FromHours(1)),
                Worker = new() { Slots = 1 },
            });
        using var host = builder.Build();
        await host.StartAsync();

        await ScheduleAsync(host.Services.GetRequiredService<IJobScheduler>(), settings.GetValue<int>("Crashes"));
        scheduled.SetResult();
        await PrintFinishedAsync(host.Services.GetRequiredService<TimeMachineClient>());
        await host.StopAsync();
        return 0;
    }

    private static async Task WorkAsync()
    {
        using var timer = new PeriodicTimer(HarmlessFor);
        await timer.WaitForNextTickAsync();
    }

    private static async Task CrashAsync(Task scheduled)
    {
        await scheduled.WaitAsync(CancellationToken.None);
        Process.GetCurrentProcess().Kill();
    }

    private static async Task ScheduleAsync(IJobScheduler jobs, int crashCount)
    {
        for (var number = 1; crashCount > 0 && number <= HarmlessCount; number++)
        {
            await jobs.EnqueueAsync(new Harmless(), $"h{number}");
        }

        for (var number = 1; number <= crashCount; number++)
        {
            await jobs.EnqueueAsync(new Crash(), $"c{number}");
        }
    }

    private static async Task PrintFinishedAsync(TimeMachineClient client)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        List<Job> jobs;
        do
        {
            await timer.WaitForNextTickAsync();
            jobs = await client.Jobs("crash").ListAsync().Concat(client.Jobs("harmless").ListAsync()).ToListAsync();
        }
        while (jobs.Exists(static job => job.State is not (JobState.Dead or JobState.Succeeded)));

        jobs.ForEach(static job => Console.WriteLine($"Finished: {job.Id} {job.State}"));
    }

    private sealed record Harmless;

    private sealed record Crash;
}
