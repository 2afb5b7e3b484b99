using System.Text.RegularExpressions;
using TimeMachine.Clients.Tests.Manual;

namespace TimeMachine.Clients.Tests.Guide;

/// <summary>The requests of the guide's pages do what these say. Each test begins at 03:00, after the nightly scan.
/// </summary>
/// <remarks>The pages that need a real node are followed by <c>FirstJobTests</c> and <c>ProductionGuideTests</c>.
/// </remarks>
public sealed partial class GuideTests(GuideShop shop) : IClassFixture<GuideShop>, IAsyncLifetime
{
    private int _earlierDeliveryCount;

    private PageConsole Console => shop.Console;

    private IEnumerable<Delivery> Deliveries => shop.Cluster.Deliveries.Skip(_earlierDeliveryCount);

    public async ValueTask InitializeAsync()
    {
        var now = shop.Cluster.Time.GetUtcNow().UtcDateTime;
        await shop.Cluster.AdvanceAsync(now.Date.AddDays(1).AddHours(3) - now);
        _earlierDeliveryCount = shop.Cluster.Deliveries.Count;
        Console.TakeLines();
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Only_the_unpaid_order_is_closed()
    {
        await FollowAsync("payment-timeout.md", request: 2);
        await FollowAsync("payment-timeout.md", request: 0);
        Assert.Equal("paid", await FollowAsync("payment-timeout.md", request: 3));

        await shop.Cluster.AdvanceAsync(TimeSpan.FromMinutes(15));

        Assert.Equal("closed", await FollowAsync("payment-timeout.md", request: 1));
        Assert.Equal("paid", await SendAsync("GET", "/orders/41"));
    }

    [Fact]
    public async Task A_job_dies_after_ten_retries_is_found_the_next_day_and_is_redriven()
    {
        var jobs = shop.Jobs;

        await jobs.ScheduleAsync(new Email("ada@example.com"), after: TimeSpan.Zero, id: "welcome-ada");
        await shop.Cluster.AdvanceAsync(TimeSpan.FromHours(22));
        Console.ShouldBeShownOn("guide/retries.md");

        await foreach (var dead in jobs.SearchAsync<Email>(new() { States = [JobState.Dead] }))
        {
            Console.WriteLine($"{dead.Details.Id}: {dead.Details.Reason}");
        }

        Console.ShouldBeShownOn("guide/why-it-failed.md");

        shop.Mailer.IsFull = false;
        await jobs.RedriveAsync<Email>("welcome-ada");
        await shop.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(JobState.Succeeded, (await jobs.GetAsync<Email>("welcome-ada"))!.Details.State);
    }

    [Fact]
    public async Task A_customer_in_Tokyo_gets_a_report_at_midnight_UTC_until_they_unsubscribe()
    {
        await FollowAsync("daily-report.md", request: 0);

        await shop.Cluster.AdvanceAsync(TimeSpan.FromDays(1));
        await SendAsync("DELETE", "/reports/ada");
        await shop.Cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal(0, Assert.Single(Deliveries, delivery => delivery.Route == "reports").SentAt.Hour);
    }

    [Fact]
    public async Task Two_instances_scan_once_for_two_presses_of_the_button_and_once_each_night()
    {
        Assert.Equal("queued", await FollowAsync("nightly-task.md", request: 0));
        Assert.Equal("already waiting or running", await FollowAsync("nightly-task.md", request: 0));
        await shop.Cluster.AdvanceAsync(TimeSpan.FromHours(1));
        Console.ShouldBeShownOn("guide/nightly-task.md");

        await shop.Cluster.AdvanceAsync(TimeSpan.FromDays(2));

        Assert.Equal([3, 2, 2], Deliveries.Select(delivery => delivery.SentAt.Hour));
    }

    [Fact]
    public async Task A_failed_shipment_of_the_outbox_delays_only_the_next_one_of_its_customer()
    {
        shop.Failing.Add("{ada}order-1");
        await FollowAsync("one-at-a-time.md", request: 0);
        await FollowAsync("one-at-a-time.md", request: 1);
        await SendAsync("POST", "/ship/3?customer=bob");

        await shop.Cluster.AdvanceAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(["shipping order 3 to bob"], Console.TakeLines());

        await shop.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        Console.ShouldBeShownOn("guide/one-at-a-time.md");
    }

    [Theory]
    [InlineData(null, HttpStatusCode.Unauthorized, HttpStatusCode.Unauthorized)]
    [InlineData("customer", HttpStatusCode.Forbidden, HttpStatusCode.Forbidden)]
    [InlineData("viewer", HttpStatusCode.OK, HttpStatusCode.Forbidden)]
    [InlineData("operator", HttpStatusCode.OK, HttpStatusCode.OK)]
    public async Task Staff_may_look_at_the_console_and_operators_may_change_something(
        string? user, HttpStatusCode ofLook, HttpStatusCode ofChange)
    {
        var resume = "/admin/jobs/api/route/default/email/resume";

        Assert.Equal(ofLook, await StatusOfAsync(user, HttpMethod.Get, "/admin/jobs/"));
        Assert.Equal(ofChange, await StatusOfAsync(user, HttpMethod.Post, resume));
    }

    [Fact]
    public async Task The_health_check_responds_with_the_word_that_the_page_names() =>
        Assert.Equal("Healthy", await SendAsync("GET", "/healthz"));

    [GeneratedRegex(@"^curl (-X (?<method>[A-Z]+) )?'?localhost:5000(?<path>[^'\n]+)", RegexOptions.Multiline)]
    private static partial Regex Curl();

    /// <summary>Sends a request that a page shows, and returns the response.</summary>
    /// <param name="page">The page's file.</param>
    /// <param name="request">The position among the page's requests, from 0.</param>
    private Task<string> FollowAsync(string page, int request)
    {
        var curl = Curl().Matches(PageConsole.TextOf("guide/" + page))[request];
        var method = curl.Groups["method"];
        return SendAsync(method.Success ? method.Value : "GET", curl.Groups["path"].Value);
    }

    private async Task<string> SendAsync(string method, string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), path);
        using var response = await shop.Http.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    private async Task<HttpStatusCode> StatusOfAsync(string? user, HttpMethod method, string path)
    {
        using var request = new HttpRequestMessage(method, path);
        if (user is not null)
        {
            request.Headers.Add("Cookie", $"user={user}");
        }

        using var response = await shop.Http.SendAsync(request);
        return response.StatusCode;
    }
}
