using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests;

/// <summary>An application with a webhook endpoint, connected to a test server.</summary>
internal sealed class TestApplication(TimeMachineTestServer cluster, WebApplication app) : IAsyncDisposable
{
    public const string Secret = "whsec_dGhlLXNlY3JldC1vZi10aGUtdGVzdHMh";
    public const string OtherSecret = "whsec_YW5vdGhlci1zZWNyZXQtb2YtdGVzdHMh";

    public TimeMachineTestServer Cluster => cluster;

    public IServiceProvider Services => app.Services;

    public IJobScheduler Jobs => Services.GetRequiredService<IJobScheduler>();

    public HttpClient Http { get; } = app.GetTestClient();

    public static async Task<TestApplication> StartAsync(
        Action<TimeMachineBuilder> configure, FakeTimeProvider? time = null)
    {
        var cluster = await TimeMachineTestServer.StartAsync(time);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseTestServer();
        configure(builder.Services.AddRouting().AddLogging().AddTimeMachine(options =>
        {
            options.WebhookSecrets.Add(Secret);
            options.WebhookSecrets.Add(OtherSecret);
        }));
        cluster.AddTo(builder.Services);
        var app = builder.Build();
        app.MapTimeMachineWebhooks("/hook");
        await app.StartAsync();
        var started = new TestApplication(cluster, app);
        await cluster.ConnectAsync(app.Services, started.Http, "/hook");
        return started;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
        await cluster.DisposeAsync();
    }
}

public sealed record PaymentTimeout(int Order);
