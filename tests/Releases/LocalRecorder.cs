using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using TimeMachine.Client;

namespace TimeMachine.Releases;

/// <summary>An application with a local node, which record_data.py compiles against a release.</summary>
/// <remarks>A local node runs on the real clock, so nothing here is due or expires before the year 2100.</remarks>
internal static class LocalRecorder
{
    private static readonly DateTimeOffset Year2100 = new(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <param name="args">The node's directory, and the word "write" unless the node is to stay empty.</param>
    public static async Task Main(string[] args)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration["TimeMachine:RetryFor"] = "00:05:00";
        builder.Configuration["TimeMachine:LocalNode:Webhooks:AllowLoopback"] = "true";
        builder.Configuration["TimeMachine:LocalNode:DatabaseDefaults:JobsMax"] = "777777";
        builder.Services.AddTimeMachine().UseLocalNode(args[0])
            .AddJobType<Greeting>((Greeting job) => { }, new() { Retries = RetryPlan.None });
        using var host = builder.Build();
        await host.StartAsync();

        // On a slow machine, the start does not wait for the node. A call does.
        var jobs = host.Services.GetRequiredService<IJobScheduler>();
        await jobs.CountAsync<Greeting>();
        if (args is [_, "write"])
        {
            await WriteAsync(jobs, host.Services.GetRequiredService<TimeMachineClient>());
        }

        await host.StopAsync();
    }

    private static async Task WriteAsync(IJobScheduler jobs, TimeMachineClient client)
    {
        await jobs.ScheduleAsync(new Greeting("Ada"), at: Year2100, id: "ada");
        await jobs.RepeatAsync(new Greeting("Grace"), new() { Cron = "0 9 * * *", StartAt = Year2100 }, id: "grace");

        // The header is encrypted with the directory's key.
        const string hook = """{"webhook_url":"http://127.0.0.1","headers":[{"name":"X-Token","value":"a token"}]}""";
        await client.SendAsync(new RestRequest(HttpMethod.Put, "/route/default/hook", hook));
    }
}

internal sealed record Greeting(string Name);
