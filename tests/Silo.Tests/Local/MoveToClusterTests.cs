using System.Text.RegularExpressions;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>Follows the guide in docs/local-node.md.</summary>
[Extended]
public sealed partial class MoveToClusterTests : IDisposable
{
    private readonly TmShell _tm = new();

    private string Data => Path.Combine(_tm.Directory, "jobs");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task The_start_is_refused_until_the_jobs_are_moved_to_three_nodes()
    {
        await using (var local = new LocalApplication(Data))
        {
            await local.Jobs.ScheduleAsync(
                new Greeting("Ada"), after: TimeSpan.FromDays(1), id: "ada", cancellationToken: Token);
            await local.Jobs.RepeatAsync(
                new Greeting("Grace"), new() { Cron = "0 0 29 2 *" }, id: "grace", cancellationToken: Token);
            await local.Client.Routes("other").PutAsync("work", RouteSpec.ForWorkers, cancellationToken: Token);
            await local.Client.Jobs("orders", "other").CreateAsync(
                new() { Id = "a", Route = "work", Delay = TimeSpan.Zero, Meta = "42", Mode = DeliveryMode.AtMostOnce },
                cancellationToken: Token);
        }

        await using var cluster = new ThreeNodes();
        await cluster.StartAsync(_ => [$"--Encryption:KeyFile={Data}/encryption.key"]);
        var urls = string.Join(',', cluster.Nodes.Select(static node => node.Url));
        _tm.Variables["TIME_MACHINE_URLS"] = urls;
        await using (var early = new LocalApplication(Data, $"Urls={urls}"))
        {
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(early.StartAsync);
            Assert.Matches($"{Data}.*Unfinished jobs: 2, schedules: 1", refusal.Message);
            Assert.Empty(await early.Client.Routes().ListAsync(Token).ToListAsync(Token));
        }

        await FollowTheGuideAsync();

        await using var moved = new LocalApplication(Data, $"Urls={urls}");
        await moved.StartAsync();
        await _tm.OutputAsync("job run default greeting ada");
        await moved.WaitForGreetingAsync("Ada");
        Assert.Equal("grace", Assert.Single(await moved.Client.ListSchedulesAsync(null, Token).ToListAsync(Token)).Id);
        Assert.Equal(1, (await moved.Client.CountAsync(database: "other", cancellationToken: Token)).Total);
        var due = await moved.Client.Jobs("orders", "other").GetAsync("a", cancellationToken: Token);
        Assert.Equal((JobState.Scheduled, 0), (due!.State, due.AttemptCount));
    }

    [Fact]
    public async Task A_time_during_the_move_gets_its_job_in_the_cluster()
    {
        await using var local = new LocalApplication(Data);
        await local.StartAsync();

        // The node starts in the background, and only the application's client waits for it.
        await local.Client.Routes("shop").PutAsync("work", RouteSpec.ForWorkers, cancellationToken: Token);
        foreach (var options in (string[])["plain", "suspended --pause-with-route true"])
        {
            await _tm.OutputAsync(
                $"schedule set shop ticks {options} --route work --every 1s --missed all --local {Data}");
        }

        // The cluster's clock is ahead, so the move takes at least this long.
        var time = new HalfMinuteAhead();
        using var place = new NodePlace();
        await using var cluster = new RunningNode(place, time);
        await cluster.WaitForNewestLevelAsync();
        _tm.Variables["TIME_MACHINE_URLS"] = cluster.Url;
        var early = await _tm.RunAsync($"backup move {Data}");
        await local.StopAsync();

        await _tm.OutputAsync($"backup move {Data}");

        Assert.Contains("Stop the application", early.Errors);
        var moved = time.GetUtcNow();
        foreach (var id in (string[])["plain", "suspended"])
        {
            for (var poll = new Poll(); !await HasJobAfterAsync(id, moved);)
            {
                await poll.PauseAsync($"The schedule {id} has not caught up.");
            }

            Assert.DoesNotContain("restored", await _tm.OutputAsync($"schedule get shop ticks {id} -o json"));
        }
    }

    [Fact]
    public async Task A_directory_without_work_does_not_refuse_the_start()
    {
        await using (var local = new LocalApplication(Data))
        {
            await local.Jobs.ScheduleAsync(
                new Greeting("Ada"), after: TimeSpan.FromDays(1), id: "ada", cancellationToken: Token);
            await local.Jobs.CancelAsync<Greeting>("ada", cancellationToken: Token);
        }

        using var place = new NodePlace();
        await using var cluster = new RunningNode(place);
        await using var moved = new LocalApplication(Data, $"Urls={cluster.Url}");
        await moved.StartAsync();

        await moved.Log.SeenAsync("has no unfinished jobs and no schedules");
    }

    private async Task<bool> HasJobAfterAsync(string schedule, DateTimeOffset time) =>
        await _tm.OutputAsync($"job search shop ticks --id-prefix {{{schedule}}} --due-from {time:s}Z -o ndjson") != "";

    private async Task FollowTheGuideAsync()
    {
        var guide = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "local-node.md"));
        var command = Assert.Single(Command().Matches(guide)).Groups["line"].Value.Replace("data/jobs", Data);
        await _tm.OutputAsync(command);
        Assert.Contains("moved already", (await _tm.RunAsync(command)).Errors);
    }

    [GeneratedRegex("^ +tm (?<line>backup move .*)$", RegexOptions.Multiline)]
    private static partial Regex Command();

    private sealed class HalfMinuteAhead : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddSeconds(30);
    }
}
