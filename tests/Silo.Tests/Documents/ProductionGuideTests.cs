using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Local;

namespace TimeMachine.Silo.Tests.Documents;

/// <summary>The guide's settings for production give a local node backups, and its commands bring a job back.</summary>
[Extended]
public sealed partial class ProductionGuideTests : IDisposable
{
    private readonly TmShell _tm = new();
    private string _backup = "";

    private string Data => Path.Combine(_tm.Directory, "jobs");

    private string Backups => Path.Combine(_tm.Directory, "backups");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task A_job_of_the_daily_backup_runs_after_a_repair_and_again_after_the_loss_of_the_directory()
    {
        await GoToProductionAsync();

        Directory.Delete($"{Data}/node1/raft", recursive: true);
        await RecoverAsync("A file is damaged");

        Directory.Delete(Data, recursive: true);
        await RecoverAsync("The directory is lost");
    }

    [GeneratedRegex("```json\n(?<settings>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Settings();

    [GeneratedRegex("^ *tm (?<line>.*)$", RegexOptions.Multiline)]
    private static partial Regex Command();

    private async Task GoToProductionAsync()
    {
        // The first backup begins at the start, so the job is stored before the node gets the setting.
        await using (var earlier = new LocalApplication(Data))
        {
            await earlier.Jobs.ScheduleAsync(new Greeting("Ada"), TimeSpan.FromDays(1), "ada", Token);
        }

        await using var application = CreateApplication();
        await application.StartAsync();
        for (var poll = new Poll(); !Directory.Exists(Backups) || Directory.GetFiles(Backups, "*.backup") is [];)
        {
            await poll.PauseAsync($"There is no backup.\n{application.Log.All}");
        }

        _backup = Assert.Single(Directory.GetFiles(Backups, "*.backup"));
        await application.WaitForHealthAsync(HealthStatus.Healthy);
        await FollowAsync(Read("production.md"));
        await application.StopAsync();
    }

    private async Task RecoverAsync(string heading)
    {
        await using var application = CreateApplication();
        var sections = Read("damage.md").Split("\n## ");
        var isLost = !Directory.Exists(Data);
        if (isLost)
        {
            await application.StartAsync();
        }

        await FollowAsync(sections.Single(section => section.StartsWith(heading, StringComparison.Ordinal)));

        if (!isLost)
        {
            await application.StartAsync();
        }

        await application.Jobs.RunAsync<Greeting>("ada", cancellationToken: Token);
        await application.WaitForGreetingAsync("Ada");
        await application.WaitForHealthAsync(HealthStatus.Healthy);
        await application.StopAsync();
    }

    private LocalApplication CreateApplication()
    {
        var json = Settings().Match(Read("production.md")).Groups["settings"].Value;
        using var file = new MemoryStream(Encoding.UTF8.GetBytes(json));
        var settings = new ConfigurationBuilder().AddJsonStream(file).Build().GetSection("TimeMachine")
            .AsEnumerable(makePathsRelative: true).Where(static setting => setting.Value is not null);
        return new LocalApplication(Data, [.. settings.Select(static setting => $"{setting.Key}={setting.Value}")]);
    }

    private string Read(string page) => File.ReadAllText(Path.Combine(Repository.Root, "docs", "guide", page))
        .Replace("/var/lib/shop/jobs", Data, StringComparison.Ordinal)
        .Replace("/mnt/backups/shop", Backups, StringComparison.Ordinal);

    /// <summary>A repair changes the mode of its process's new files, so each command gets its own process.</summary>
    private async Task FollowAsync(string text)
    {
        var commands = Command().Matches(text).Select(static found => found.Groups["line"].Value).ToList();
        Assert.NotEmpty(commands);
        foreach (var command in commands)
        {
            using var tm = _tm.Start(command.Replace("FILE", _backup, StringComparison.Ordinal));
            Assert.True(await tm.StatusAsync() == 0, $"{command}\n{tm.Output}");
        }
    }
}
