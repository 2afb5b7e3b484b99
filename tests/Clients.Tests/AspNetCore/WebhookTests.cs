using System.Text;
using TimeMachine.Grains.Delivery;

namespace TimeMachine.Clients.Tests.AspNetCore;

public sealed class WebhookTests : IAsyncLifetime
{
    private readonly ScriptedHandler _handler = new();
    private TestApplication _app = null!;
    private string _lastResponse = "";

    private long Now => _app.Cluster.Time.GetUtcNow().ToUnixTimeSeconds();

    public async ValueTask InitializeAsync() => _app = await TestApplication.StartAsync(builder => builder
        .AddJob<PaymentTimeout>("timeouts", "shop").AddJob<string>("without-handler", "shop")
        .Services.AddSingleton<JobHandler<PaymentTimeout>>(_handler));

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Fact]
    public async Task A_handler_gets_its_job_and_the_context()
    {
        var job = await _app.Jobs.ScheduleAsync(new PaymentTimeout(42), TimeSpan.FromDays(1), "order/42");

        await _app.Cluster.AdvanceAsync(TimeSpan.FromDays(1));

        var (data, context) = Assert.Single(_handler.Calls);
        Assert.Equal((42, "order/42", 1), (data.Order, context.JobId, context.Attempt));
        Assert.Equal(job.TriggerTime, context.TriggerTime);
        Assert.Equal(JobState.Succeeded, await StateOfAsync("order/42"));
    }

    [Fact]
    public async Task A_retry_waits_for_its_delay_and_holds_no_other_job()
    {
        _handler.Results.Enqueue(() => Task.FromResult(JobOutcome.RetryAfter(TimeSpan.FromHours(2))));
        await _app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero, "first");
        await _app.Jobs.ScheduleAsync(new PaymentTimeout(2), TimeSpan.FromMinutes(1), "other");

        await _app.Cluster.AdvanceAsync(TimeSpan.FromHours(3));

        Assert.Equal(
            [("first", 0), ("other", 0), ("first", 2)],
            _app.Cluster.Deliveries.Select(sent => (sent.JobId, (sent.SentAt - sent.TriggerTime).Hours)));
    }

    [Fact]
    public async Task A_declined_or_postponed_webhook_is_a_failed_attempt()
    {
        _handler.Results.Enqueue(() => Task.FromResult(JobOutcome.Decline));
        _handler.Results.Enqueue(() => Task.FromResult(JobOutcome.Postpone(TimeSpan.FromHours(2))));
        await _app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero, "a");

        await _app.Cluster.AdvanceAsync(TimeSpan.FromHours(1));

        var job = (await _app.Jobs.GetAsync<PaymentTimeout>("a"))!.Details;
        Assert.Equal(JobState.Retrying, job.State);
        Assert.Equal([422, 409], job.Attempts!.Select(attempt => attempt.Status));
    }

    [Fact]
    public async Task A_job_that_was_given_up_is_handled_again_after_a_redrive()
    {
        _handler.Results.Enqueue(() => Task.FromResult(JobOutcome.Never));
        _handler.Results.Enqueue(() => throw new InvalidOperationException("The database is down."));
        await _app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero, "a");
        await _app.Cluster.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Equal(JobState.Dead, await StateOfAsync("a"));

        await _app.Jobs.RedriveAsync<PaymentTimeout>("a");
        await _app.Cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal((3, JobState.Succeeded), (_handler.Calls.Count, await StateOfAsync("a")));
    }

    [Fact]
    public async Task A_duplicate_is_dropped_and_an_overlapping_one_is_postponed()
    {
        var (entered, release) = (new TaskCompletionSource(), new TaskCompletionSource<JobOutcome>());
        _handler.Results.Enqueue(() =>
        {
            entered.SetResult();
            return release.Task;
        });
        var first = SendAsync(new Webhook(Now));
        await entered.Task;

        Assert.Equal(409, await SendAsync(new Webhook(Now)));
        release.SetResult(JobOutcome.Done);
        Assert.Equal((204, 204), (await first, await SendAsync(new Webhook(Now))));
        Assert.Single(_handler.Calls);
    }

    [Fact]
    public async Task Only_recent_requests_with_one_of_the_secrets_reach_a_handler()
    {
        var genuine = new Webhook(Now);

        Assert.Equal(401, await SendAsync(genuine with { Secret = "whsec_" + new string('A', 32) }));
        Assert.Equal(401, await SendAsync(genuine with { SentBody = """{"order":2}""" }));
        Assert.Equal(401, await SendAsync(new Webhook(Now - 301)));
        Assert.Equal(401, await SendAsync(new Webhook(Now + 301)));
        Assert.Equal(401, await SendAsync(new Webhook(long.MinValue)));
        Assert.Equal(413, await SendAsync(genuine with { SentBody = new string('1', (256 * 1024) + 1) }));
        Assert.Equal(HttpStatusCode.Unauthorized, (await _app.Http.PostAsync("/hook", null)).StatusCode);
        Assert.Empty(_handler.Calls);
        Assert.Equal(204, await SendAsync(genuine with { Secret = TestApplication.OtherSecret }));
    }

    [Theory]
    [InlineData("unknown", "{}")]
    [InlineData("without-handler", "\"text\"")]
    [InlineData("timeouts", "[1]")]
    [InlineData("timeouts", "null")]
    public async Task A_job_that_cannot_be_handled_stays_for_the_next_deployment(string collection, string body)
    {
        Assert.Equal(422, await SendAsync(new Webhook(Now, collection, body)));
        Assert.StartsWith("The job cannot be handled: ", _lastResponse, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_verified_request_gets_the_reason_which_is_cut_between_characters()
    {
        _handler.Results.Enqueue(() => Task.FromResult(JobOutcome.Never.Because(new string('€', 400))));

        Assert.Equal((401, ""), (await SendAsync(new Webhook(Now - 301)), _lastResponse));
        Assert.Equal((410, new string('€', 341)), (await SendAsync(new Webhook(Now)), _lastResponse));
    }

    [Fact]
    public async Task An_exception_goes_to_the_middleware_unless_the_application_declares_its_route()
    {
        _handler.Results.Enqueue(() => throw new InvalidOperationException("The login was refused."));
        _handler.Results.Enqueue(_handler.Results.Peek());
        await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(new Webhook(Now)));
        await _app.DisposeAsync();

        _app = await TestApplication.StartAsync(builder => builder
            .AddRoute("shop", "https://shop.example/hook").AddJob<PaymentTimeout>("timeouts", "shop")
            .Services.AddSingleton<JobHandler<PaymentTimeout>>(_handler));

        Assert.Equal((500, "The login was refused."), (await SendAsync(new Webhook(Now)), _lastResponse));
    }

    [Fact]
    public async Task The_test_of_a_route_is_accepted_without_a_handler()
    {
        var response = await _app.Cluster.Client.SendAsync(new(HttpMethod.Post, "/route/default/shop/test", "{}"));

        Assert.Contains("\"status\":204", response.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_memory_store_forgets_the_oldest_id_at_its_limit()
    {
        var store = new MemoryWebhookStore(completedMax: 2);
        foreach (var id in (string[])["a", "b", "c"])
        {
            await store.BeginAsync(id, default);
            await store.CompleteAsync(id);
        }

        Assert.Equal(WebhookState.New, await store.BeginAsync("a", default));
        Assert.Equal(WebhookState.Completed, await store.BeginAsync("b", default));
    }

    [Theory]
    [InlineData]
    [InlineData("whsec_")]
    [InlineData("whsec_c2hvcnQ=")]
    [InlineData("c2hvcnQ")]
    [InlineData("a passphrase, which is long but is not in base64")]
    public void A_missing_or_weak_secret_is_refused(params string[] secrets) =>
        Assert.Throws<ArgumentException>(() => new WebhookVerifier(secrets, TimeProvider.System));

    private async Task<JobState> StateOfAsync(string id) =>
        (await _app.Jobs.GetAsync<PaymentTimeout>(id))!.Details.State;

    private async Task<int> SendAsync(Webhook webhook)
    {
        var key = Convert.FromBase64String(webhook.Secret["whsec_".Length..]);
        var signature = WebhookSignature.Of([key], "id", webhook.SignedAt, Encoding.UTF8.GetBytes(webhook.Body));
        using var request = new HttpRequestMessage(HttpMethod.Post, "/hook")
        {
            Content = new StringContent(webhook.SentBody ?? webhook.Body),
            Headers =
            {
                { "webhook-id", "id" },
                { "webhook-timestamp", $"{webhook.SignedAt}" },
                { "webhook-signature", signature },
                { "Time-Machine-Collection", webhook.Collection },
                { "Time-Machine-Attempt", "1" },
                { "Time-Machine-Trigger-Time", "1" },
                { "Time-Machine-Fence", "1" },
            },
        };
        using var response = await _app.Http.SendAsync(request);
        _lastResponse = await response.Content.ReadAsStringAsync();
        return (int)response.StatusCode;
    }

    private sealed record Webhook(long SignedAt, string Collection = "timeouts", string Body = """{"order":1}""")
    {
        public string Secret { get; init; } = TestApplication.Secret;

        public string? SentBody { get; init; }
    }

    private sealed class ScriptedHandler : JobHandler<PaymentTimeout>
    {
        public Queue<Func<Task<JobOutcome>>> Results { get; } = new();

        public List<(PaymentTimeout Job, AttemptContext Context)> Calls { get; } = [];

        public override Task<JobOutcome> HandleAsync(
            PaymentTimeout job, AttemptContext context, CancellationToken token)
        {
            Calls.Add((job, context));
            return Results.TryDequeue(out var result) ? result() : Task.FromResult(JobOutcome.Done);
        }
    }
}
