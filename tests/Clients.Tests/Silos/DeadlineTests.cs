using System.Collections.Concurrent;
using TimeMachine.Clients.Tests.Client;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

public sealed class DeadlineTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_grain_sets_moves_reads_and_cancels_its_deadlines()
    {
        await using var silos = await TwoSilos.StartAsync();
        var end = silos.Server.Time.GetUtcNow() + (2 * Hour);

        await silos.RunAsync("a", async grain =>
        {
            Assert.Null(await grain.GetJobTimeAsync<Close>());
            await grain.SetJobAsync(new Close("first"), Hour);
            await grain.SetJobAsync(new Close("moved"), end);
            await grain.SetJobAsync(new Close("named"), Hour, "warning");
            await grain.SetJobAsync(new Settle("cancelled"), Hour);
            Assert.Equal(end, await grain.GetJobTimeAsync<Close>());
            Assert.True(await grain.CancelJobAsync<Settle>());
            Assert.False(await grain.CancelJobAsync<Settle>());
            Assert.Null(await grain.GetJobTimeAsync<Settle>());
        });
        await silos.Server.AdvanceAsync(3 * Hour);

        Assert.Equal(["a: named", "a: moved"], silos.Received);
        await silos.RunAsync("a", async grain => Assert.Null(await grain.GetJobTimeAsync<Close>()));
    }

    [Fact]
    public async Task Grains_with_any_keys_have_their_own_names_and_a_search_finds_their_jobs()
    {
        await using var silos = await TwoSilos.StartAsync();
        var longText = new string('é', 300);
        string[] keys = ["1", "1:", "{1}", "1/2", "a,b", "%2C", "A", "a", longText, longText + "!"];
        string[] names = ["deadline", ":deadline", longText];

        foreach (var key in keys)
        {
            await silos.RunAsync(key, async grain =>
            {
                await Task.WhenAll(names.Select(name => grain.SetJobAsync(new Close(name), Hour, name)));
                await grain.Jobs.ScheduleAsync(grain.JobOf("plain"), 2 * Hour);
                var found = grain.Jobs.SearchAsync<GrainJob<Close>>(grain.GetGrainId().JobsOfGrain());
                Assert.Equal(names.Length + 1, await found.CountAsync());
            });
        }

        await silos.Server.AdvanceAsync(Hour);

        Assert.Equivalent(keys.SelectMany(key => names.Select(name => $"{key}: {name}")), silos.Received, strict: true);
    }

    [Fact]
    public async Task A_deadline_that_is_moved_while_its_job_is_on_the_way_arrives_once_at_the_new_time()
    {
        await using var silos = await TwoSilos.StartAsync();
        var end = silos.Server.Time.GetUtcNow() + (2 * Hour);
        await silos.RunAsync("a", grain => grain.SetJobAsync(new Close("old"), Hour));

        await silos.RunBeforeJobAsync("a", Hour, async grain =>
        {
            await grain.SetJobAsync(new Close("new"), end);
            Assert.Equal(end, await grain.GetJobTimeAsync<Close>());
        });
        Assert.Empty(silos.Received);
        await silos.Server.AdvanceAsync(Hour);

        Assert.Equal(["a: new"], silos.Received);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deadline_that_is_cancelled_while_its_job_is_on_the_way_does_not_arrive(bool isSetAgain)
    {
        await using var silos = await TwoSilos.StartAsync();
        await silos.RunAsync("a", grain => grain.SetJobAsync(new Settle("old"), Hour));

        await silos.RunBeforeJobAsync("a", Hour, async grain =>
        {
            Assert.True(await grain.CancelJobAsync<Settle>());
            Assert.Null(await grain.GetJobTimeAsync<Settle>());
            await (isSetAgain ? grain.SetJobAsync(new Settle("new"), Hour) : Task.CompletedTask);
            grain.DeactivateOnIdle();
        });
        await silos.Server.AdvanceAsync(2 * Hour);

        Assert.Equal(isSetAgain ? ["a: new"] : [], silos.Received);
    }

    [Fact]
    public async Task A_set_takes_one_request_and_only_another_activation_reads_the_job_when_it_arrives()
    {
        using var network = new FaultyNetwork();
        await using var silos = await TwoSilos.StartAsync(network: network);
        var requests = new ConcurrentQueue<string>();
        network.Before = request =>
        {
            if (request.RequestUri!.AbsolutePath.StartsWith("/job/", StringComparison.Ordinal))
            {
                var grain = Uri.UnescapeDataString(request.RequestUri.AbsolutePath).Split(':')[^2];
                requests.Enqueue($"{request.Method} {grain}");
            }

            return Task.CompletedTask;
        };

        await silos.RunAsync("a", grain => grain.SetJobAsync(new Close("end"), Hour));
        await silos.RunAsync("b", grain => SetAndDeactivateAsync(grain, "end"));
        await silos.Server.AdvanceAsync(Hour);

        Assert.Equal(["PUT a", "PUT b", "GET b"], requests);
        Assert.Equal(2, silos.Received.Count());
    }

    [Fact]
    public async Task A_deadline_that_cannot_be_read_at_its_time_uses_up_no_attempt()
    {
        using var network = new FaultyNetwork();
        await using var silos = await TwoSilos.StartAsync(
            builder => builder.AddGrainJob<Close>(new() { Retries = RetryPlan.None }), network);
        await silos.RunAsync("a", grain => SetAndDeactivateAsync(grain, "end"));
        network.Before = request => request.Method == HttpMethod.Get ? FaultyNetwork.BreakAsync() : Task.CompletedTask;
        await silos.Server.AdvanceAsync(Hour);
        Assert.Empty(silos.Received);

        network.Before = _ => Task.CompletedTask;
        await silos.Server.AdvanceAsync(Hour);

        Assert.Equal(["a: end"], silos.Received);
    }

    [Fact]
    public async Task A_reentrant_grain_that_moves_its_deadline_during_the_check_of_the_job_does_not_receive_it()
    {
        using var network = new FaultyNetwork();
        await using var silos = await TwoSilos.StartAsync(network: network);
        await silos.RunAsync("a", grain => SetAndDeactivateAsync(grain, "old"));
        Task? move = null;
        network.After = request => request.Method == HttpMethod.Get && move is null
            ? silos.InterleaveAsync("a", grain => move = grain.SetJobAsync(new Close("new"), Hour))
            : Task.CompletedTask;

        await silos.Server.AdvanceAsync(Hour);
        await move!;
        await silos.Server.AdvanceAsync(Hour);

        Assert.Equal(["a: new"], silos.Received);
    }

    [Fact]
    public async Task A_handler_sets_the_next_deadline_and_a_new_one_ends_the_retries_of_a_failed_one()
    {
        await using var silos = await TwoSilos.StartAsync();
        await silos.RunAsync("a", grain => grain.SetJobAsync(new Close("broken"), Hour));
        await silos.Server.AdvanceAsync(Hour);

        await silos.RunAsync("a", grain => grain.SetJobAsync(new Close("again"), Hour));
        await silos.Server.AdvanceAsync(3 * Hour);

        Assert.Equal(["a: broken", "a: again", "a: last"], silos.Received);
    }

    [Fact]
    public async Task A_deadline_can_be_moved_as_often_as_a_grain_likes()
    {
        await using var silos = await TwoSilos.StartAsync();

        await silos.RunAsync("a", async grain =>
        {
            for (var bid = 1; bid <= 70; bid++)
            {
                await grain.SetJobAsync(new Close($"bid {bid}"), Hour);
            }
        });
        await silos.Server.AdvanceAsync(Hour);

        Assert.Equal(["a: bid 70"], silos.Received);
    }

    [Fact]
    public async Task A_frequent_move_names_its_version_so_that_it_can_be_repeated()
    {
        using var network = new FaultyNetwork();
        await using var silos = await TwoSilos.StartAsync(network: network);
        var hasVersion = false;
        network.Before = request => Task.FromResult(hasVersion = request.Headers.Contains("If-Match"));

        await silos.RunAsync("a", async grain =>
        {
            for (var bid = 1; bid <= 66; bid++)
            {
                await grain.SetJobAsync(new Close($"bid {bid}"), Hour);
            }
        });

        Assert.True(hasVersion);
    }

    [Fact]
    public async Task A_type_that_cannot_be_a_deadline_is_refused_with_the_remedy()
    {
        await using var silos = await TwoSilos.StartAsync(builder => builder
            .AddGrainJob<Snooze>().AddGrainJob<Settle>(new() { Lane = job => job.Data.Text }));

        Assert.Contains("Call AddGrainJob<Close>()", await RefusalOfAsync(new Close("")));
        Assert.Contains("Implement IGrainWithJobs<Snooze> in ScriptGrain", await RefusalOfAsync(new Snooze("")));
        Assert.Contains("Its lane", await RefusalOfAsync(new Settle("a")));

        async Task<string> RefusalOfAsync<T>(T job) => (await Assert.ThrowsAsync<InvalidOperationException>(
            () => silos.RunAsync("a", grain => grain.SetJobAsync(job, Hour)))).Message;
    }

    private static async Task SetAndDeactivateAsync(ScriptGrain grain, string text)
    {
        await grain.SetJobAsync(new Close(text), Hour);
        grain.DeactivateOnIdle();
    }
}
