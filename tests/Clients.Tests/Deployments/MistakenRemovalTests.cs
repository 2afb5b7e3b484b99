namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>A schedule only looks as if nobody wanted it any more.</summary>
public sealed class MistakenRemovalTests : DeploymentTestBase
{
    [Fact]
    public async Task A_call_that_takes_a_schedule_over_during_its_removal_keeps_it()
    {
        await DeployAsync(Code(Daily));
        var old = await StartAsync(Code(Daily));
        var next = await StartAsync(Code());
        await old.StopAsync();
        var scheduler = next.App.Services.GetRequiredService<IJobScheduler>();
        Task? repeat = null;
        next.Network.Before = async _ =>
        {
            var isSent = false;
            next.Network.Before = _ => Task.FromResult(isSent = true);
            repeat = scheduler.RepeatAsync(new Report(), Daily, "report");

            // A put that does not wait overtakes the request of the round.
            await (isSent ? repeat : Task.CompletedTask);
        };

        await next.RunRoundAsync();
        await repeat!;

        Assert.NotNull(await ScheduleAsync());
    }

    [Fact]
    public async Task A_full_disk_neither_slows_the_rounds_nor_counts_as_silence()
    {
        using var disk = new Disk();
        await StartAsync(Code(Daily));
        var next = await Build(Code(), options => options.Handler = disk).StartAsync();

        disk.IsFull = true;
        await next.RunUntilAsync(() => Task.FromResult(disk.RefusalCount >= 20));
        var pause = next.Declarations.Pause;
        disk.IsFull = false;
        await next.RunRoundAsync();

        Assert.NotNull(await ScheduleAsync());
        Assert.Equal(TimeSpan.FromSeconds(5), pause);
    }

    [Theory]
    [InlineData("mail")]
    [InlineData(ClusterLock.Home)]
    public async Task Services_that_share_only_a_route_run_beside_each_other_on_a_test_server(string route)
    {
        await using var first = await ConnectAsync(Code(Daily) + RouteOf(route));

        await using var second = await ConnectAsync(RouteOf(route));

        Assert.NotNull(await ScheduleAsync());
    }

    [Fact]
    public async Task A_version_without_declarations_replaces_a_disposed_one_on_a_test_server()
    {
        await (await ConnectAsync(Code(Daily))).DisposeAsync();

        await using var second = await ConnectAsync(_ => { });

        Assert.Null(await ScheduleAsync());
    }

    private static Action<TimeMachineBuilder> RouteOf(string id) =>
        builder => builder.AddRoute(id, RouteSpec.ForWorkers);

    private sealed class Disk() : DelegatingHandler(new SocketsHttpHandler())
    {
        private int _refusalCount;

        public bool IsFull { get; set; }

        public int RefusalCount => Volatile.Read(ref _refusalCount);

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (!IsFull || request.Method == HttpMethod.Get)
            {
                return await base.SendAsync(request, cancellationToken);
            }

            Interlocked.Increment(ref _refusalCount);
            var content = JsonContent.Create(new { error = "The disk is full.", code = "E019" });
            return new(HttpStatusCode.InsufficientStorage) { Content = content };
        }
    }
}
