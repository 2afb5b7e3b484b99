using TimeMachine.AspNetCore;
using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
    .AddRoute("shop", new RouteSpec { WebhookUrl = $"{builder.Configuration["urls"]}/hook", KeepResponses = true })
    .AddJob<PaymentTimeout>("payment-timeouts", route: "shop")
    .AddHandler<PaymentTimeout, PaymentTimeoutHandler>();

var app = builder.Build();
app.MapTimeMachineWebhooks("/hook");
app.MapPost("/orders/{order}", (int order, IJobScheduler jobs) =>
    jobs.ScheduleAsync(new PaymentTimeout(order), after: TimeSpan.FromMinutes(15), id: $"order-{order}"));
app.MapPost("/orders/{order}/pay", async (int order, IJobScheduler jobs) =>
    $"cancel of the timeout: {await jobs.CancelAsync<PaymentTimeout>($"order-{order}")}");
app.Run();

record PaymentTimeout(int Order);

class PaymentTimeoutHandler : IJobHandler<PaymentTimeout>
{
    public Task<JobResult> HandleAsync(PaymentTimeout job, WebhookContext context, CancellationToken token)
    {
        Console.WriteLine($"order {job.Order} was not paid");
        return Task.FromResult(JobResult.Done);
    }
}
