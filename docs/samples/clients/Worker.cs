using TimeMachine.Client;

var builder = Host.CreateApplicationBuilder(args);
builder.Services.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
    .AddRoute("timeouts", RouteSpec.ForWorkers)
    .AddJob<PaymentTimeout>(collection: "payment-timeouts", route: "timeouts")
    .AddHandler<PaymentTimeout, CancelOrder>()
    .AddWorker("timeouts");
var host = builder.Build();

await host.Services.GetRequiredService<IJobScheduler>().ScheduleAsync(new PaymentTimeout(42), TimeSpan.FromSeconds(1));
await host.RunAsync();

record PaymentTimeout(int Order);

class CancelOrder : JobHandler<PaymentTimeout>
{
    public override async Task<JobOutcome> HandleAsync(
        PaymentTimeout job, AttemptContext context, CancellationToken token)
    {
        await Console.Out.WriteLineAsync($"order {job.Order} was not paid");
        return JobOutcome.Done;
    }
}
