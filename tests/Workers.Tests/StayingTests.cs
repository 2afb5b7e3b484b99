using System.Diagnostics;

namespace TimeMachine.Workers.Tests;

/// <summary>Rules 1 to 4: a worker stays.</summary>
public sealed class StayingTests(SharedNode node)
{
    [Theory, On(Four | DotNetEmbedded)]
    public async Task No_page_of_a_proxy_ends_a_worker(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        var left = run.Inject(request => request.IsPull, Fault.Pages);
        await run.Jobs.CreateAsync("job", "pass");

        run.Start();

        await run.WaitForStateAsync("job", "delivered");
        Assert.Empty(left);
    }

    [Theory, On(Four)]
    public async Task A_worker_outlasts_cut_and_silent_pulls(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        var left = run.Inject(request => request.IsPull, new Fault.Cut(), new Fault.Silence(), new Fault.Close());

        run.Start();
        await run.WaitAsync("all faults", () => left.Count == 0);
        await run.Jobs.CreateAsync("job", "pass");

        await run.WaitForStateAsync("job", "delivered");
    }

    [Theory, On(Four)]
    public async Task A_worker_waits_for_its_cluster_and_for_its_route(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, route: null);
        run.Faults = _ => new Fault.Close();

        run.Start();
        await run.WaitForRequestsAsync("pulls", request => request.IsPull, count: 2);
        run.Faults = _ => null;
        await run.WaitForRequestsAsync("refusals", request => request is { IsPull: true, Response: not null });
        await run.Jobs.PutRouteAsync("{}");
        await run.Jobs.CreateAsync("job", "pass");

        await run.WaitForStateAsync("job", "delivered");
    }

    [Theory, On(Four)]
    public async Task After_a_refusal_a_standalone_worker_finishes_its_jobs_and_ends_with_an_error(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "wait:gate");
        var worker = run.Start();
        await run.WaitForEventAsync(Began);

        run.Faults = request => request.IsPull ? new Fault.NoKey() : null;
        await run.WaitForLastPullAsync();
        run.Open("gate");

        Assert.NotEqual(0, await run.WaitForEndAsync(worker));
        Assert.Equal("delivered", (await run.Jobs.GetAsync("job")).State);
    }

    [Theory, On(Embedded)]
    public async Task After_a_refusal_a_worker_inside_an_application_is_unhealthy_and_tries_again(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        run.Faults = _ => new Fault.NoKey();
        await run.Jobs.CreateAsync("job", "pass");

        var worker = run.Start();
        await run.WaitForRequestsAsync("pulls", request => request.IsPull, count: 2);
        await run.WaitAsync("a line about the key", () => worker.HasLogged("key"));
        await run.WaitAsync("bad health", () => worker.Health == "unhealthy");
        run.Faults = _ => null;

        await run.WaitForStateAsync("job", "delivered");
        await run.WaitAsync("good health", () => worker.Health == "healthy");
    }

    [Theory, On(Four)]
    public async Task A_report_is_repeated_until_the_node_has_it(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        var left = run.Inject(request => request.IsSettle, [.. Fault.Pages, new Fault.Close(), new Fault.Cut()]);
        await run.Jobs.CreateAsync("job", "pass");

        run.Start();

        Assert.Empty((await run.WaitForStateAsync("job", "delivered")).Errors);
        Assert.Empty(left);
        await run.WaitForEventAsync(Began);
        Assert.Equal(1, run.Count(Began));
    }

    [Theory, On(Four)]
    public async Task A_finished_job_is_reported_after_its_lease_has_lapsed(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"lease_ms":3000}""");
        run.Faults = request => request.IsRenewal || request.Outcomes.Contains("done") ? Fault.Html(500) : null;
        await run.Jobs.CreateAsync("job", "pass");

        run.Start(run.Usual with { Slots = 1 });
        await run.WaitForEventAsync(Finished);
        await run.WaitForStateAsync("job", "retrying");
        run.Faults = _ => null;

        await run.WaitForStateAsync("job", "delivered");
        Assert.Equal(1, run.Count(Finished));
    }

    [Theory, On(Four)]
    public async Task A_worker_without_a_free_slot_is_listed_as_busy_until_it_pulls_again(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "wait:gate");

        run.Start(run.Usual with { Slots = 1 });

        await run.WaitAsync("a busy worker", run.Jobs.HasBusyWorkerAsync);
        run.Open("gate");
        await run.WaitAsync("no busy worker", async () => !await run.Jobs.HasBusyWorkerAsync());
    }

    [Theory, On(Four)]
    public async Task A_repeated_failure_is_logged_once_in_30_seconds_and_its_end_too(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        run.Faults = request => request.IsPull ? Fault.Html(520) : null;
        var watch = Stopwatch.StartNew();

        var worker = run.Start();
        await run.WaitAsync("a line about the failure", () => worker.HasLogged(" 520"));
        await run.WaitForRequestsAsync("pulls", request => request.IsPull, count: 5);

        var lineCount = worker.Log.Count(line => line.Contains(" 520", StringComparison.Ordinal));
        Assert.InRange(lineCount, 1, 1 + (watch.Elapsed / TimeSpan.FromSeconds(30)));
        var before = worker.Log.Count;
        run.Faults = _ => null;
        await run.WaitAsync("a line about the recovery", () => worker.Log.Count > before);
    }
}
