namespace TimeMachine.Workers.Tests;

/// <summary>The requests of a worker, and the outcomes that it reports.</summary>
public sealed class RequestTests(SharedNode node)
{
    [Theory, On(Four | PythonAsync)]
    public async Task The_end_of_a_handler_decides_about_its_job(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("good", "pass");
        await run.Jobs.CreateAsync("bad", "once fail");
        await run.Jobs.CreateAsync("hopeless", "never");

        run.Start();

        Assert.Empty((await run.WaitForStateAsync("good", "delivered")).Errors);
        var failure = Assert.Single((await run.WaitForStateAsync("bad", "delivered")).Errors);
        Assert.Contains("the order has failed", failure.Message, StringComparison.Ordinal);
        var last = Assert.Single((await run.WaitForStateAsync("hopeless", "dead")).Errors);
        Assert.Contains("the order is gone", last.Message, StringComparison.Ordinal);
    }

    [Theory, On(Four)]
    public async Task A_worker_asks_only_for_its_free_slots(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateManyAsync("job", 5, "wait:gate");

        run.Start(run.Usual with { Slots = 2 });
        await run.WaitForEventAsync(Began, count: 2);
        await run.WaitForRequestsAsync("renewals", request => request.IsRenewal);

        Assert.Equal(2, (await run.Jobs.ListAsync()).Count(job => job.State == "claimed"));
        run.Open("gate");
        await run.WaitForAllDeliveredAsync();
        Assert.All(run.Requests.Where(request => request.IsPull), pull => Assert.InRange((int)pull.Body["max"]!, 1, 2));
    }

    [Theory, On(Four)]
    public async Task A_worker_goes_on_while_as_many_reports_are_open_as_it_has_slots(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateManyAsync("job", 7, "pass");
        var reports = new TaskCompletionSource();
        run.Before = request => request.Outcomes.Any() ? reports.Task : Task.CompletedTask;

        run.Start(run.Usual with { Slots = 2 });
        await run.WaitForEventAsync(Began, count: 4);
        await run.WaitForRequestsAsync("renewals", request => request.IsRenewal);
        var claimedCount = (await run.Jobs.ListAsync()).Count(job => job.State == "claimed");
        reports.SetResult();

        Assert.Equal(4, claimedCount);
        await run.WaitForAllDeliveredAsync();
    }

    [Theory, On(Four)]
    public async Task Requests_name_the_client_reuse_connections_and_avoid_the_proxy_for_loopback(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await using var proxy = await node.BeginAsync(kind, route: null);
        await run.Jobs.CreateManyAsync("job", 20, "pass");

        run.Start(run.Usual with { Slots = 1, HttpProxy = proxy.Usual.Urls });
        await run.WaitForAllDeliveredAsync();

        Assert.Empty(proxy.Requests);
        Assert.All(run.Requests, request => Assert.Matches(@"(?i)time.?machine\S*/\d+\.\d+", request.UserAgent));
        Assert.InRange(run.Requests.DistinctBy(request => request.Connection).Count(), 1, run.Requests.Count / 2);
    }

    [Theory, On(Four)]
    public async Task A_job_that_is_lost_on_its_way_returns_without_an_attempt(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"mode":"at_most_once"}""");
        await run.Jobs.CreateAsync("job", "pass");
        run.Faults = request => request.IsPull && !run.Requests.Any(HasJobs) ? new Fault.Cut() : null;

        run.Start();

        Assert.Empty((await run.WaitForStateAsync("job", "delivered")).Errors);
        await run.WaitForEventAsync(Began);
        Assert.Equal(1, run.Count(Began));

        static bool HasJobs(ProxiedRequest request) =>
            request.Response?.Contains("\"lease\"", StringComparison.Ordinal) == true;
    }

    [Theory, On(Four)]
    public async Task A_job_that_is_cancelled_before_its_receipt_does_not_begin(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("cancelled", "pass");
        run.Before = request => request.IsReceipt ? run.Jobs.CancelAsync("cancelled") : Task.CompletedTask;

        run.Start(run.Usual with { Slots = 1 });
        await run.WaitForStateAsync("cancelled", "cancelled");
        run.Before = _ => Task.CompletedTask;
        await run.Jobs.CreateAsync("next", "pass");
        await run.WaitForEventAsync(Began, "next");

        Assert.Equal(0, run.Count(Began, "cancelled"));
    }
}
