// An application with a local node. record_application.py builds it with a release, and runs it as the old deployment.
// ReleasedApplicationTests builds it with today's code, and runs it on the files that the old one has left.
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using TimeMachine.Client;
using TimeMachine.EntityFrameworkCore;
using TimeMachine.Orleans;
using TimeMachine.ReleasedApplication;

var builder = Host.CreateApplicationBuilder(args);
var database = Path.Combine(builder.Environment.ContentRootPath, "shop.db");
var deployment = builder.Configuration["Deployment"];
builder.Configuration["TimeMachine:RetryFor"] = "00:05:00";
builder.Configuration["TimeMachine:LocalNode:Node:AllowUnsafeDisk"] = "true";
builder.Services.AddDbContext<ShopDb>(options => options.UseSqlite($"Data Source={database}"));
builder.Services.AddScoped<OldDeployment>().AddScoped<NewDeployment>();
builder.UseOrleans(silo =>
{
    silo.UseLocalhostClustering(builder.Configuration.GetValue<int>("Port"), gatewayPort: 0, serviceId: "shop");
    silo.UseTimeMachineReminders();
    var timeMachine = silo.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
        .UseLocalNode("jobs")
        .AddRoute(GrainJobs.Route, RouteSpec.ForWorkers)
        .AddRoute("reminders", RouteSpec.ForWorkers)
        .AddGrainJob<Deadline>("deadlines")
        .AddJobType((Parcel parcel) => Console.WriteLine($"arrived: {parcel}"))
        .AddOutbox<ShopDb>(pollEvery: Timeout.InfiniteTimeSpan);
    var yearly = new Recurrence { Cron = "0 9 1 1 *", StartAt = OldDeployment.Year2100 };
    timeMachine.AddSchedule(new Parcel("declared", Speed.Express), yearly, id: "kept");
    if (deployment != "new")
    {
        timeMachine.AddSchedule(new Parcel("dropped", Speed.Normal), yearly, id: "dropped");
    }
});

using var host = builder.Build();
await host.StartAsync();
await using var scope = host.Services.CreateAsyncScope();

// On a slow machine, the start does not wait for the node. A call does.
await scope.ServiceProvider.GetRequiredService<IJobScheduler>().CountAsync<Parcel>();
if (deployment == "new")
{
    await scope.ServiceProvider.GetRequiredService<NewDeployment>().RunAsync();
    await host.WaitForShutdownAsync();
    return;
}

if (deployment == "old")
{
    await scope.ServiceProvider.GetRequiredService<OldDeployment>().WriteAsync();
}

await host.StopAsync();
