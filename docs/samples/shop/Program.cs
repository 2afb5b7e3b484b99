// A sample application for the guide of TimeMachine.Testing: it bills subscriptions once a month.
using Shop;
using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddSingleton(TimeProvider.System).AddSingleton<BillingCalendar>().AddSingleton<List<Invoice>>();
builder.Services.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
    .AddJobType<Renewal, RenewalHandler>();

var app = builder.Build();
app.MapPost("/subscriptions/{customer}", (string customer, IJobScheduler jobs, TimeProvider time) =>
    jobs.ScheduleAsync(new Renewal(customer, time.GetUtcNow(), Month: 0), after: TimeSpan.Zero, id: $"{customer}-0"));
app.Run();
