using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
var timeMachine = builder.Services.AddTimeMachine().UseLocalNode("data/jobs");
timeMachine.AddJobType((Reminder job) =>
{
    if (File.Exists("mail-is-down"))
    {
        throw new IOException("The mail service is down.");
    }

    Console.WriteLine($"reminder for cart {job.Cart}");
});
var app = builder.Build();

app.MapPut("/carts/{cart}", async (int cart, int seconds, IJobScheduler jobs) =>
{
    var outcome = await jobs.SetAsync(new Reminder(cart), after: TimeSpan.FromSeconds(seconds), id: $"cart-{cart}");
    return $"{outcome}\n";
});

app.MapPost("/carts/{cart}/pay", async (int cart, IJobScheduler jobs) =>
{
    var outcome = await jobs.CancelAsync<Reminder>($"cart-{cart}");
    return $"{outcome}\n";
});

app.Run();

record Reminder(int Cart);
