using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>The steps of docs/repair.md, on a local node.</summary>
[Extended]
public sealed class LocalRepairTests : IDisposable
{
    private const int JobCount = 40;
    private readonly TmShell _tm = new();

    public LocalRepairTests() => Suite.Require(OperatingSystem.IsLinux(), "The tests copy locked files with cp.");

    private string Data => Path.Combine(_tm.Directory, "jobs");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task The_log_of_a_running_application_names_the_command_that_corrects_a_flipped_bit()
    {
        await CrashWithJobsInTheLogAsync();
        FlipBitOf("guest-0\""u8);
        await using var application = new LocalApplication(Data);
        await application.StartAsync();
        await application.Log.SeenAsync("tm node repair --local ");
        Assert.Matches($@"tm node repair --local {Regex.Escape(Data)}(\s|$)", application.Log.All);

        var output = await RepairAsync();

        await application.WaitForHealthAsync(HealthStatus.Healthy);
        Assert.Contains("nothing was lost", output, StringComparison.Ordinal);
        Assert.Equal(JobCount, await CountAsync("scheduled"));
    }

    [Fact]
    public async Task A_stopped_application_that_has_lost_its_log_gets_its_jobs_back_in_doubt()
    {
        await using (var application = new LocalApplication(Data, "LocalNode:Checkpoints:AgeSecondsMax=1"))
        {
            await ScheduleAsync(application);
            await application.StopAsync();
        }

        Directory.Delete($"{Data}/node1/raft", recursive: true);

        var output = await RepairAsync();

        // A slow machine may stop the node before its last checkpoints, so the report gives the number.
        var reported = output.Split('\n')
            .Where(static line => line.Contains("jobs in doubt,", StringComparison.Ordinal))
            .Sum(static line => int.Parse(line.Split(':')[1], provider: null));
        Assert.Contains("some data could not be read", output, StringComparison.Ordinal);
        Assert.Equal(reported, await CountAsync("unknown"));
        Assert.Equal(0, await CountAsync("scheduled"));
    }

    private static async Task ScheduleAsync(LocalApplication application)
    {
        await application.StartAsync();
        for (var number = 0; number < JobCount; number++)
        {
            var greeting = new Greeting($"guest-{number}");
            await application.Jobs.ScheduleAsync(greeting, after: TimeSpan.FromDays(1), cancellationToken: Token);
        }
    }

    /// <summary>A stop would write checkpoints, so the test continues on a copy of a running node.</summary>
    private async Task CrashWithJobsInTheLogAsync()
    {
        var original = Path.Combine(_tm.Directory, "original");
        await using var application = new LocalApplication(original, "LocalNode:Checkpoints:AgeSecondsMax=3600");
        await ScheduleAsync(application);

        // A temporary file may vanish during the copy, so the exit status is not checked.
        using var copy = new ChildProcess("cp", ["-a", original, Data], new Dictionary<string, string>());
        await copy.StatusAsync();
    }

    private void FlipBitOf(ReadOnlySpan<byte> text)
    {
        var flipCount = 0;
        foreach (var slot in Directory.GetFiles($"{Data}/node1/raft", "*.log"))
        {
            var bytes = File.ReadAllBytes(slot);
            if (bytes.AsSpan().IndexOf(text) is >= 0 and var at)
            {
                bytes[at] ^= 0x10;
                File.WriteAllBytes(slot, bytes);
                flipCount++;
            }
        }

        Assert.Equal(1, flipCount);
    }

    /// <summary>The repair changes the mode of its process's new files, so it gets its own process.</summary>
    private async Task<string> RepairAsync()
    {
        using var repair = _tm.Start($"node repair --local {Data}");
        Assert.True(await repair.StatusAsync() == 0, repair.Output);
        return repair.Output;
    }

    private async Task<int> CountAsync(string state)
    {
        var counts = await _tm.OutputAsync($"job count default --state {state} --local {Data} -o json");
        return (int)JsonNode.Parse(counts)!["total"]!;
    }
}
