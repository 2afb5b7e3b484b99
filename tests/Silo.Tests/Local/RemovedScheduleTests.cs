using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Cli.Local;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>A local node starts before its application has removed the schedules that the new code lacks.</summary>
[Extended]
public sealed class RemovedScheduleTests : IDisposable
{
    private const string Record = "/schedule/default/timemachine-declarations/shop";
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HoldMax = TimeSpan.FromMinutes(2);

    private readonly TmShell _tm = new();
    private readonly HoldClock _retryClock = new();
    private readonly TaskCompletionSource _migrated = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A job without a schedule has an empty id here.</summary>
    private readonly ConcurrentQueue<(string Schedule, DateTimeOffset Time)> _sent = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task A_slow_start_sends_no_run_of_a_removed_schedule_even_after_a_kill_of_the_release_before()
    {
        await using var recipient = await Recipient.StartAsync(port: 0, NoteAsync);
        await using (var old = Create(recipient, Task.CompletedTask, "kept", "removed"))
        {
            await old.StartAsync();
            await WaitForRunAsync("removed", DateTimeOffset.MinValue);
            await ListKilledInstanceAsync(old.Client);
        }

        // A schedule creates each job a little before its time.
        var stoppedAt = TimeProvider.System.GetUtcNow() + (Second / 2);
        await using var next = Create(recipient, _migrated.Task, "kept");
        var start = next.StartAsync();
        await next.Jobs.ScheduleAsync(new Tick(), after: 2 * Second, cancellationToken: Token);
        await WaitForRunAsync("", stoppedAt);
        _migrated.SetResult();
        await start;
        await WaitForRunAsync("kept", TimeProvider.System.GetUtcNow());

        Assert.DoesNotContain(_sent, job => job.Schedule == "removed" && job.Time > stoppedAt);
        Assert.Null(await next.Client.Schedules("ticks").GetAsync("removed", Token));
    }

    [Fact]
    public async Task A_start_that_hangs_holds_the_schedules_for_two_minutes()
    {
        await using var recipient = await Recipient.StartAsync(port: 0, NoteAsync);
        await using var application = Create(recipient, _migrated.Task, "kept");
        var start = application.StartAsync();
        await application.Jobs.ScheduleAsync(new Tick(), after: TimeSpan.Zero, cancellationToken: Token);

        _retryClock.OfHold.Advance(HoldMax);

        await WaitForRunAsync("kept", DateTimeOffset.MinValue);
        Assert.False(start.IsCompleted);
        _migrated.SetResult();
        await start;
    }

    /// <summary>Adds an instance as version 0.5.0 lists itself.</summary>
    private static async Task ListKilledInstanceAsync(TimeMachineClient client)
    {
        var record = JsonNode.Parse((await client.SendAsync(new(HttpMethod.Get, Record), Token)).Body)!["meta"]!;
        record["codes"]![0]!["instances"]!.AsArray().Add(JsonNode.Parse("""{"id":"a","machine":"b","process":7}"""));
        await client.SendAsync(new(HttpMethod.Patch, Record, $$"""{"meta":{{record.ToJsonString()}}}"""), Token);
    }

    private LocalApplication Create(Recipient recipient, Task migration, params string[] schedules) => new(
        Path.Combine(_tm.Directory, "jobs"),
        services =>
        {
            var code = services.AddTimeMachine(options => options.RetryClock = _retryClock)
                .AddRoute("hook", $"{recipient.Url}")
                .AddJob<Tick>("ticks", route: "hook");
            Array.ForEach(schedules, id => code.AddSchedule(new Tick(), new Recurrence { Every = Second }, id));
            services.AddHostedService(_ => new Migration(migration));
        },
        "Application=shop",
        "LocalNode:Webhooks:AllowLoopback=true");

    private Task NoteAsync(HttpContext http)
    {
        var headers = http.Request.Headers;
        var ms = long.Parse($"{headers["Time-Machine-Trigger-Time"]}", CultureInfo.InvariantCulture);
        _sent.Enqueue(($"{headers["Time-Machine-Schedule"]}", DateTimeOffset.FromUnixTimeMilliseconds(ms)));
        return Task.CompletedTask;
    }

    private async Task WaitForRunAsync(string schedule, DateTimeOffset after)
    {
        for (var poll = new Poll(); !_sent.Any(job => job.Schedule == schedule && job.Time > after);)
        {
            await poll.PauseAsync($"No job of '{schedule}' has arrived.");
        }
    }

    private sealed record Tick;

    /// <summary>Calls are repeated in real time, but the limit of the hold waits for the test.</summary>
    private sealed class HoldClock : TimeProvider
    {
        public FakeTimeProvider OfHold { get; } = new();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            (dueTime == HoldMax ? OfHold : System).CreateTimer(callback, state, dueTime, period);
    }

    private sealed class Migration(Task work) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => work.WaitAsync(cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
