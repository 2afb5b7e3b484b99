using Shop.Shared;
using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.Services.AddOpenApi();

// This application only schedules the jobs. Shop.Worker has their handler.
builder.Services.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
    .AddRoute(PaymentTimeout.Name, RouteSpec.ForWorkers)
    .AddJob<PaymentTimeout>(PaymentTimeout.Name, route: PaymentTimeout.Name);

var app = builder.Build();
app.MapOpenApi();
app.MapPost("/orders/{order}", (int order, IJobScheduler jobs) =>
    jobs.SetAsync(new PaymentTimeout(order), after: TimeSpan.FromSeconds(5), id: $"order-{order}"));
app.MapPost("/orders/{order}/payment", (int order, IJobScheduler jobs) =>
    jobs.CancelAsync<PaymentTimeout>($"order-{order}"));
app.Run();
