using Shop.Shared;
using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.Services.AddOpenApi();
builder.Services.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
    .AddRoute(PaymentTimeout.Route, RouteSpec.ForWorkers)
    .AddJob<PaymentTimeout>(PaymentTimeout.Collection, PaymentTimeout.Route);

var app = builder.Build();
app.MapOpenApi();
app.MapPost("/orders/{order}", (int order, IJobScheduler jobs) =>
    jobs.SetAsync(new PaymentTimeout(order), after: TimeSpan.FromSeconds(5), id: $"order-{order}"));
app.MapPost("/orders/{order}/payment", (int order, IJobScheduler jobs) =>
    jobs.CancelAsync<PaymentTimeout>($"order-{order}"));
app.Run();
