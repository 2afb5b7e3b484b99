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
timeMachine.AddJobType((Offer job) => Console.WriteLine($"offer for {job.Customer}"));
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

app.MapPut("/offers/{customer}", async (string customer, IJobScheduler jobs) =>
{
    await jobs.RepeatAsync(new Offer(customer), new() { Cron = "*/3 * * * * *" }, id: customer);
});

app.MapDelete("/offers/{customer}", async (string customer, IJobScheduler jobs) =>
{
    await jobs.SchedulesOf<Offer>().DeleteAsync(customer);
});

app.Run();

record Reminder(int Cart);

record Offer(string Customer);
