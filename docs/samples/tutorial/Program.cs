// Receives the reminders. MapTimeMachineWebhooks verifies their signatures and drops duplicates.
// AddJobType would also declare a route, but this program has no API key. So it uses AddJob and AddHandler.
using Recipient;
using TimeMachine.AspNetCore;
using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
var url = "http://127.0.0.1:" + (builder.Configuration["PORT"] ?? "9100");
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services
    .AddTimeMachine(options =>
    {
        options.Urls.Add("http://127.0.0.1:8001");
        options.WebhookSecrets.Add(builder.Configuration["WEBHOOK_SECRET"] ?? "");
    })
    .AddJob<Reminder>("carts", route: "reminders")
    .AddHandler<Reminder, ReminderHandler>();

var app = builder.Build();
app.MapTimeMachineWebhooks("/carts");
app.Lifetime.ApplicationStarted.Register(() => Console.WriteLine("listening on " + url));
app.Run(url);
