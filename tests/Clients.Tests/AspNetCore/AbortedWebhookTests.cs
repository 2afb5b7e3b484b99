using Microsoft.AspNetCore.Http;

namespace TimeMachine.Clients.Tests.AspNetCore;

public sealed class AbortedWebhookTests
{
    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public async Task A_return_after_an_aborted_request_is_a_success_only_without_the_token(
        bool takesToken, int runCount)
    {
        var runs = new List<int>();
        var options = new JobTypeOptions<PaymentTimeout>
        {
            Route = new RouteSpec { WebhookUrl = "https://shop.example/hook", Secrets = [TestApplication.Secret] },
        };
        Delegate handler = takesToken
            ? (AttemptContext context, IHttpContextAccessor http, CancellationToken token) =>
                RunAsync(context, http)
            : RunAsync;
        await using var app = await TestApplication.StartAsync(
            builder => builder.AddJobType(handler, options).Services.AddHttpContextAccessor());
        await app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero, "a");

        await app.Cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(runCount, runs.Count);
        Assert.Equal(JobState.Succeeded, (await app.Jobs.GetAsync<PaymentTimeout>("a"))!.Details.State);

        async Task RunAsync(AttemptContext context, IHttpContextAccessor http)
        {
            runs.Add(context.Attempt);
            if (context.Attempt == 1)
            {
                var aborted = new TaskCompletionSource();
                http.HttpContext!.RequestAborted.Register(aborted.SetResult);
                http.HttpContext.Abort();
                await aborted.Task;
            }
        }
    }
}
