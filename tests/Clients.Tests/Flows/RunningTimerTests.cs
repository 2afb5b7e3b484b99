using TimeMachine.Clients.Tests.Client;
using TimeMachine.Clients.Tests.Silos;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Flows;

/// <summary>A timer that is set while its old job runs still fires.</summary>
public sealed class RunningTimerTests
{
    private const SetOutcome WhileRunning = SetOutcome.ReplacedWhileRunning;
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly NewJobOptions Timer = new() { Id = "a", After = Minute };

    private readonly List<int> _rounds = [];
    private readonly List<SetOutcome> _outcomes = [];
    private Func<IJobScheduler, Task> _duringFirst = _ => Task.CompletedTask;
    private JobOutcome _firstOutcome = JobOutcome.Done;

    [Theory]
    [InlineData(null, DeliveryMode.AtLeastOnce)]
    [InlineData(null, DeliveryMode.AtMostOnce)]
    [InlineData("ada", DeliveryMode.AtLeastOnce)]
    [InlineData("ada", DeliveryMode.AtMostOnce)]
    public async Task A_handler_sets_its_own_timer_which_fires_once_at_its_time(string? lane, DeliveryMode mode)
    {
        await using var app = await StartAsync(lane);
        var options = Timer with { Mode = mode };
        _duringFirst = async jobs => _outcomes.Add(await jobs.SetAsync(new Close(2), options));
        await app.Jobs.SetAsync(new Close(1), options);

        await app.Cluster.AdvanceAsync(1.9 * Minute);
        var early = _rounds.ToList();
        await app.Cluster.AdvanceAsync(60 * Minute);

        Assert.Equal([1], early);
        Assert.Equal([1, 2], _rounds);
        Assert.Equal([WhileRunning], _outcomes);
        Assert.Equal(lane, (await app.Jobs.ListAsync<Close>().SingleAsync()).Details.Lane?.Key);
    }

    [Theory]
    [InlineData(DeliveryMode.AtLeastOnce)]
    [InlineData(DeliveryMode.AtMostOnce)]
    public async Task The_timer_fires_although_the_old_job_dies(DeliveryMode mode)
    {
        await using var app = await StartAsync();
        _duringFirst = jobs => jobs.SetAsync(new Close(2), Timer with { Mode = mode });
        _firstOutcome = JobOutcome.Never;
        await app.Jobs.SetAsync(new Close(1), Timer with { Mode = mode });

        await app.Cluster.AdvanceAsync(60 * Minute);

        Assert.Equal([1, 2], _rounds);
    }

    [Fact]
    public async Task A_timer_that_is_set_by_its_full_id_stays_in_its_lane()
    {
        await using var app = await StartAsync();
        _duringFirst = jobs => jobs.SetAsync(new Close(2), Minute, "{ada}a");
        await app.Jobs.SetAsync(new Close(1), Timer with { Lane = "ada" });

        await app.Cluster.AdvanceAsync(1.5 * Minute);

        var timer = (await app.Jobs.GetAsync<Close>("{ada}a"))!;
        Assert.Equal((2, "ada"), (timer.Data!.Round, timer.Details.Lane?.Key));
    }

    [Fact]
    public async Task Of_more_sets_than_a_job_remembers_keys_the_last_one_fires()
    {
        await using var app = await StartAsync();
        _duringFirst = async jobs =>
        {
            _outcomes.AddRange(await Task.WhenAll(Enumerable.Repeat(new Close(2), 100).Select(
                job => jobs.SetAsync(job, Timer))));
            _outcomes.Add(await jobs.SetAsync(new Close(3), Timer));
        };
        await app.Jobs.SetAsync(new Close(1), Timer);

        await app.Cluster.AdvanceAsync(60 * Minute);

        Assert.Equal([1, 3], _rounds);
        Assert.Equal(Enumerable.Repeat(WhileRunning, 101), _outcomes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancel_ends_the_timer_unless_it_is_set_again(bool isSetAgain)
    {
        await using var app = await StartAsync();
        _duringFirst = async jobs =>
        {
            _outcomes.Add(await jobs.SetAsync(new Close(2), Timer));
            await jobs.CancelAsync<Close>("a");
            await (isSetAgain ? jobs.SetAsync(new Close(3), Timer) : Task.CompletedTask);
        };
        await app.Jobs.SetAsync(new Close(1), Timer);

        await app.Cluster.AdvanceAsync(60 * Minute);

        Assert.Equal([WhileRunning], _outcomes);
        Assert.Equal(isSetAgain ? [1, 3] : [1], _rounds);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_set_whose_response_is_lost_takes_effect_once(bool isCancelledMeanwhile)
    {
        await using var app = await StartAsync();
        using var network = new FaultyNetwork();
        using var clock = new ScriptedNodes();
        using var client = new TimeMachineClient(
            new() { Urls = { app.Cluster.Url }, Handler = network, RetryClock = clock.Time, TryTimeout = 60 * Minute });
        var requestCount = 0;
        network.After = async _ =>
        {
            if (++requestCount == 2)
            {
                await (isCancelledMeanwhile ? app.Jobs.CancelAsync<Close>("a") : Task.CompletedTask);
                await FaultyNetwork.BreakAsync();
            }
        };
        var next = app.Services.GetRequiredService<JobSpecFactory>().Create(new Close(2), Timer);
        _duringFirst = async _ => _outcomes.Add(await client.Jobs("close").SetAsync(next));
        await app.Jobs.SetAsync(new Close(1), Timer);

        await app.Cluster.AdvanceAsync(60 * Minute);

        Assert.Equal([WhileRunning], _outcomes);
        Assert.Equal(isCancelledMeanwhile ? [1] : [1, 2], _rounds);
    }

    [Fact]
    public async Task A_set_that_would_change_the_route_of_a_running_job_throws()
    {
        await using var app = await StartAsync();
        await app.Cluster.Client.Routes().PutAsync("other", RouteSpec.ForWorkers);
        var moved = new JobSpec { Id = "a", Route = "other", Meta = "{}", Delay = Minute };
        Exception? failure = null;
        _duringFirst = async _ =>
            failure = await Record.ExceptionAsync(() => app.Cluster.Client.Jobs("close").SetAsync(moved));
        await app.Jobs.SetAsync(new Close(1), Timer);

        await app.Cluster.AdvanceAsync(60 * Minute);

        Assert.Equal("E005", Assert.IsType<TimeMachineException>(failure).Code);
    }

    [Fact]
    public async Task Each_of_100_auctions_closes_after_its_grain_has_extended_it_at_the_deadline()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo =
            await ParcelSilo.StartAsync(server, "shop", builder => builder.AddGrainJob<AuctionEnd>("auctions"));
        var auctions = Enumerable.Range(0, 100).Select(key => silo.Grains.GetGrain<IAuctionGrain>(key));
        await Task.WhenAll(auctions.Select(auction => auction.SetEndAsync(isFinal: false)));

        await server.AdvanceAsync(60 * Minute);

        Assert.Equal(Enumerable.Range(0, 100), silo.Inbox.Cast<int>().Order());
    }

    private Task<TestApplication> StartAsync(string? lane = null) => TestApplication.StartAsync(
        builder => builder.AddJobType<Close>(CloseAsync, new() { Name = "close", Lane = _ => lane }));

    private async Task<JobOutcome> CloseAsync(Close job, IJobScheduler jobs)
    {
        _rounds.Add(job.Round);
        await (job.Round == 1 ? _duringFirst(jobs) : Task.CompletedTask);
        return job.Round == 1 ? _firstOutcome : JobOutcome.Done;
    }

    private sealed record Close(int Round);
}
