using System.Diagnostics;

namespace TimeMachine.Workers.Tests;

/// <summary>Rules 10 to 12: a deployment costs nothing.</summary>
public sealed class DeploymentTests(SharedNode node)
{
    private const string OneAttempt = """{"attempts_max":1}""";

    [Theory, On(Four | DotNetEmbedded | PythonAsync)]
    public async Task After_a_repeated_signal_a_worker_finishes_its_jobs_and_takes_no_more(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("running", "wait:gate");
        var worker = run.Start();
        await run.WaitForEventAsync(Began);

        await worker.SignalAsync("TERM", "TERM");
        await run.WaitForLastPullAsync();
        await run.Jobs.CreateAsync("late", "pass");
        run.Open("gate");

        Assert.Equal(0, await run.WaitForEndAsync(worker));
        Assert.Equal("delivered", (await run.Jobs.GetAsync("running")).State);
        Assert.Equal("scheduled", (await run.Jobs.GetAsync("late")).State);
    }

    [Theory, On(DotNetEmbedded | TypeScript | Python)]
    public async Task All_workers_of_a_process_stop_together(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, route: null);
        string[] routes = ["a", "b", "c"];
        foreach (var route in routes)
        {
            await run.Jobs.PutRouteAsync("{}", route);
            await run.Jobs.CreateAsync(route, "wait:gate", route);
        }

        var worker = run.Start(run.Usual with { Routes = routes });
        await run.WaitForEventAsync(Began, count: routes.Length);

        await worker.SignalAsync("TERM");
        await run.WaitForLastPullAsync();
        run.Open("gate");

        Assert.Equal(0, await run.WaitForEndAsync(worker));
        await run.WaitForAllDeliveredAsync();
    }

    [Theory, On(Four)]
    public async Task A_stop_releases_the_jobs_that_have_not_begun(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"mode":"at_most_once"}""");

        // Later pulls fail too. Otherwise the worker would pull without receipts if the signal is late.
        run.Faults = request => !request.IsSettle && run.Requests.Any(one => one.IsReceipt) ? Fault.Html(502) : null;
        await run.Jobs.CreateAsync("job", "pass");
        var worker = run.Start(run.Usual with { Slots = 1 });
        await run.WaitForRequestsAsync("receipts", request => request.IsReceipt);

        await worker.SignalAsync("TERM");

        Assert.Equal(0, await run.WaitForEndAsync(worker));
        Assert.Equal(0, run.Count(Began));
        Assert.Equal(["release"], run.Requests.SelectMany(request => request.Outcomes).Distinct());
        Assert.Empty((await run.WaitForStateAsync("job", "scheduled")).Errors);
    }

    [Theory, On(Four | DotNetEmbedded | PythonAsync)]
    public async Task Jobs_that_a_stop_cuts_off_return_without_a_failure(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, OneAttempt);
        await run.Jobs.CreateAsync("polite", "only:first wait:gate");
        await run.Jobs.CreateAsync("stuck", "only:first hang:gate");
        var worker = run.Start(run.Usual with { StopWithinSeconds = 1 });
        await run.WaitForEventAsync(Began, count: 2);

        await worker.SignalAsync("TERM");
        Assert.Equal(0, await run.WaitForEndAsync(worker));
        run.Start(run.Usual with { Name = "second" });

        Assert.Equal("postponed", Assert.Single((await run.WaitForStateAsync("polite", "delivered")).Errors).Error);
        Assert.Equal("postponed", Assert.Single((await run.WaitForStateAsync("stuck", "delivered")).Errors).Error);
        await run.WaitForEventAsync(Told, "polite");
        Assert.Equal(1, run.Count(Told, "polite"));
    }

    [Theory, On(Four | DotNetEmbedded)]
    public async Task A_job_that_fails_during_a_stop_returns_without_a_failure(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, OneAttempt);
        await run.Jobs.CreateAsync("job", "wait:gate fail");
        var worker = run.Start();
        await run.WaitForEventAsync(Began);

        await worker.SignalAsync("TERM");
        await run.WaitForLastPullAsync();
        run.Open("gate");

        Assert.Equal(0, await run.WaitForEndAsync(worker));
        var job = await run.Jobs.GetAsync("job");
        Assert.Equal(("retrying", "postponed"), (job.State, Assert.Single(job.Errors).Error));
    }

    [Theory, On(Four)]
    public async Task An_at_most_once_job_that_a_stop_cuts_off_does_not_return(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"mode":"at_most_once"}""");
        await run.Jobs.CreateAsync("job", "wait:gate");
        var worker = run.Start(run.Usual with { StopWithinSeconds = 1 });
        await run.WaitForEventAsync(Began);

        await worker.SignalAsync("TERM");

        await run.WaitForStateAsync("job", "dead");
    }

    [Theory, On(Four)]
    public async Task A_declined_job_returns_after_a_pause_until_a_new_worker_takes_it(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"attempts_max":1,"mode":"at_most_once"}""");
        await run.Jobs.CreateAsync("job", "only:first decline");
        var watch = Stopwatch.StartNew();
        var old = run.Start(run.Usual with { Slots = 1 });
        await run.WaitForEventAsync(Began, count: 4);
        Assert.InRange(old.Count(Began), 4, 2 + watch.Elapsed.TotalSeconds);

        // The only slot must be free: tm postpones a command that ends during a stop, which would end this job.
        run.Faults = request => request.IsPull && (string?)request.Body["worker"] == "first" ? Fault.Html(502) : null;
        await run.WaitForRequestsAsync("failed pulls", request => request.Fault is not null);
        await old.SignalAsync("TERM");
        run.Start(run.Usual with { Name = "second" });

        await run.WaitForStateAsync("job", "delivered");
    }

    [Theory, On(DotNetTyped)]
    public async Task A_job_whose_type_has_no_handler_is_declined(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, OneAttempt);
        await run.Jobs.CreateAsync("new", "pass");
        await run.Jobs.CreateAsync("old", "pass", collection: "known");

        run.Start();

        var job = await run.WaitForJobAsync("new", "to return", job => job.Errors.Count > 0);
        Assert.Equal("declined", job.Errors[0].Error);
        await run.WaitForEventAsync(Began, "old");
    }

    [Theory, On(Four)]
    public async Task The_job_of_a_killed_worker_reaches_the_next_one(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"lease_ms":3000}""");
        run.Faults = request => request.IsRenewal ? new Fault.Close() : null;
        await run.Jobs.CreateAsync("job", "only:first wait:gate");
        var worker = run.Start();
        await run.WaitForEventAsync(Began);

        await worker.SignalAsync("KILL");
        run.Start(run.Usual with { Name = "second" });

        Assert.NotEmpty((await run.WaitForStateAsync("job", "delivered")).Errors);
    }

    [Theory, On(Four)]
    public async Task A_burst_spreads_over_the_idle_workers(WorkerKind kind)
    {
        const int Burst = 12;
        const int RoundsMax = 8;
        await using var run = await node.BeginAsync(kind);
        var workers = "abc".Select(name => run.Start(run.Usual with { Name = $"{name}" })).ToList();

        // A worker that is between two pulls misses a burst, so only one of several bursts must be even.
        for (var round = 1; ; round++)
        {
            var before = workers.ConvertAll(worker => worker.Count(Began));
            await run.WaitAsync("three waiting pulls", () => run.Requests.Count(IsWaiting) == workers.Count);
            await run.Jobs.CreateManyAsync($"job{round}-", Burst, $"wait:gate{round}");
            await run.WaitForEventAsync(Began, count: round * Burst);
            var shares = workers.Select((worker, index) => worker.Count(Began) - before[index]).ToList();
            if (shares.TrueForAll(share => share is >= 2 and <= 6))
            {
                return;
            }

            Assert.True(round < RoundsMax, $"The shares of the last burst were {string.Join(", ", shares)}.");
            run.Open($"gate{round}");
            await run.WaitForAllDeliveredAsync();
        }

        // After two late receipts, a worker offers none for a minute. Meanwhile, its pulls wait in another queue.
        static bool IsWaiting(ProxiedRequest request) =>
            request is { IsPull: true, HasEnded: false, OffersReceipts: true };
    }
}
