using TimeMachine.Client;

var builder = Host.CreateApplicationBuilder(args);
builder.Services.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
    .AddJobType((PaymentTimeout job, ILogger<PaymentTimeout> log) =>
        log.LogInformation("order {Order} was not paid", job.Order));
var host = builder.Build();

await host.Services.GetRequiredService<IJobScheduler>().ScheduleAsync(new PaymentTimeout(42), TimeSpan.FromSeconds(1));
await host.RunAsync();

record PaymentTimeout(int Order);
