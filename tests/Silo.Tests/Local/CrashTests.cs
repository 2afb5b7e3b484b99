using System.Diagnostics;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>Starts a <see cref="CrashingApplication"/> again after each crash, as a service manager does.</summary>
[Extended]
public sealed class CrashTests : IDisposable
{
    private const int CrashesPerJob = 4;
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-local-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Data => Path.Combine(_directory, "jobs");

    [Theory]
    [InlineData(0, 1)]
    [InlineData(20, 1)]
    [InlineData(0, 2)]
    public async Task Only_the_jobs_that_end_the_application_and_its_node_die(int retryCount, int jobCount)
    {
        var logs = await RunUntilFinishedAsync(retryCount, jobCount);

        AssertOnlyCrashesAreDead(logs[^1], jobCount);
        Assert.Matches(@"The job default/crash/c\d is dead", logs[^1]);
    }

    [Fact]
    public async Task Only_the_job_that_ends_its_application_dies_if_the_node_goes_on()
    {
        await using var owner = new LocalApplication(Data, "RunsJobs=false");
        await owner.StartAsync();

        var logs = await RunUntilFinishedAsync(retryCount: 0, jobCount: 1);

        AssertOnlyCrashesAreDead(logs[^1], jobCount: 1);
        await owner.StopAsync();
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private static void AssertOnlyCrashesAreDead(string log, int jobCount)
    {
        var dead = Enumerable.Range(1, jobCount).Select(static number => $"Finished: c{number} Dead");
        var done = Enumerable.Range(1, CrashingApplication.HarmlessCount)
            .Select(static number => $"Finished: h{number} Succeeded");
        var lines = log.Split('\n', StringSplitOptions.TrimEntries);
        Assert.Equal(
            dead.Concat(done), lines.Where(static line => line.StartsWith("Finished", StringComparison.Ordinal)));
    }

    /// <returns>The output of each start.</returns>
    private async Task<List<string>> RunUntilFinishedAsync(int retryCount, int jobCount)
    {
        var logs = new List<string>();
        var program = Path.ChangeExtension(typeof(CrashTests).Assembly.Location, extension: null);
        while (logs.Count <= CrashesPerJob * jobCount)
        {
            string[] arguments =
            [
                CrashingApplication.Option, $"Directory={Data}", $"Retries={retryCount}",
                $"Crashes={(logs.Count == 0 ? jobCount : 0)}",
            ];
            var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true };
            using var process = Process.Start(start)!;
            try
            {
                logs.Add(await process.StandardOutput.ReadToEndAsync(Token).WaitAsync(TimeSpan.FromMinutes(5), Token));
                await process.WaitForExitAsync(Token);
            }
            finally
            {
                process.Kill();
            }

            if (process.ExitCode == 0)
            {
                return logs;
            }
        }

        Assert.Fail($"The application has crashed {logs.Count} times.\n{string.Join("---\n", logs)}");
        return logs;
    }
}
