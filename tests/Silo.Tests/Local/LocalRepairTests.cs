using System.Text.Json.Nodes;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Silo.Tests.Cli;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>The steps of docs/repair.md, on a local node.</summary>
[Extended]
public sealed class LocalRepairTests : IDisposable
{
    private const int JobCount = 40;
    private readonly TmShell _tm = new();

    private string Data => Path.Combine(_tm.Directory, "jobs");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task The_log_of_a_running_application_names_the_command_that_brings_a_lost_store_back()
    {
        await StoreJobsAsync();
        Directory.Delete(Assert.Single(Directory.GetDirectories($"{Data}/node1/data/store", "1-*")), recursive: true);
        await using var application = new LocalApplication(Data);
        await application.StartAsync();
        await application.Log.SeenAsync("tm node repair --local");

        var output = await RepairAsync();

        await application.WaitForHealthAsync(HealthStatus.Healthy);
        Assert.Contains("nothing was lost", output, StringComparison.Ordinal);
        Assert.Equal(JobCount, await CountAsync("scheduled"));
    }

    [Fact]
    public async Task After_the_loss_of_the_log_the_owner_decides_which_jobs_run()
    {
        await StoreJobsAsync();
        await using (var killed = new LocalApplication(Data))
        {
            await killed.StartAsync();
            killed.KillNode();
        }

        Directory.Delete($"{Data}/node1/raft", recursive: true);

        var output = await RepairAsync();

        await using var application = new LocalApplication(Data);
        await application.StartAsync();
        Assert.Contains("jobs in doubt", output, StringComparison.Ordinal);
        Assert.Equal(JobCount, await CountAsync("unknown"));
    }

    private async Task StoreJobsAsync()
    {
        await using var application = new LocalApplication(Data, "LocalNode:Checkpoints:EntriesMax=1");
        await application.StartAsync();
        for (var number = 0; number < JobCount; number++)
        {
            var greeting = new Greeting($"{number}");
            await application.Jobs.ScheduleAsync(greeting, after: TimeSpan.FromDays(1), cancellationToken: Token);
        }

        await application.StopAsync();
    }

    /// <summary>The repair changes the mode of its process's new files, so it gets its own process.</summary>
    private async Task<string> RepairAsync()
    {
        using var repair = _tm.Start($"node repair --local {Data}");
        Assert.Equal(0, await repair.StatusAsync());
        return repair.Output;
    }

    private async Task<int> CountAsync(string state)
    {
        var counts = await _tm.OutputAsync($"job count default --state {state} --local {Data} -o json");
        return (int)JsonNode.Parse(counts)!["total"]!;
    }
}
