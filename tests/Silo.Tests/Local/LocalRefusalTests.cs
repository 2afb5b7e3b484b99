using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Testing;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>The cases in which an application gets no local node.</summary>
public sealed class LocalRefusalTests : IDisposable
{
    private readonly TmShell _tm = new();

    private string Data => Path.Combine(_tm.Directory, "jobs");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Theory]
    [InlineData("ApiKey=a-key-of-a-cluster", "an ApiKey, but no Urls")]
    [InlineData("LocalNode:Listen:Address=0.0.0.0", "LocalNode:Listen:Address cannot be set")]
    [InlineData("LocalNode:BackupDirectory=backups", "LocalNode:BackupDirectory is not known")]
    [InlineData("LocalNode:api:allowanonymous=true", "cannot be set")]
    [InlineData("LocalNode:Node:DataDirectory=elsewhere", "cannot be set")]
    [InlineData("LocalNode:backup:directory=jobs/backups", "must not be inside the node's directory")]
    [InlineData("LocalNode:Backup:Directory=jobs/", "must not be inside the node's directory")]
    [InlineData("LocalNode:Node:MemoryLimitMib=100", "needs at least 512 MiB")]
    [InlineData("LocalNode:Webhooks:AllowLoopbak=true", "AllowLoopbak")]
    public async Task A_wrong_setting_fails_the_start(string setting, string cause)
    {
        await using var application = new LocalApplication(Data, setting);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);

        Assert.Contains(cause, refusal.Message, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("", "It is a file.")]
    [InlineData("shop.db", "other files, such as 'shop.db'")]
    [InlineData("node2/data", "several nodes")]
    public async Task A_path_that_has_other_content_is_refused_and_left_alone(string file, string cause)
    {
        var path = Path.Combine(Data, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, "ours", Token);
        var before = Directory.GetFileSystemEntries(_tm.Directory, "*", SearchOption.AllDirectories);
        await using var application = new LocalApplication(Data);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);

        Assert.Contains(cause, refusal.Message);
        Assert.Equal(before, Directory.GetFileSystemEntries(_tm.Directory, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task An_application_starts_with_a_warning_while_another_process_has_the_directory()
    {
        Directory.CreateDirectory(Data);
        await using var held = new FileStream($"{Data}/lock", FileMode.Create, FileAccess.Write, FileShare.None);
        await using var application = new LocalApplication(Data);

        var start = application.StartAsync();
        for (var poll = new Poll(); !start.IsCompleted; application.Time.Advance(TimeSpan.FromSeconds(30)))
        {
            await poll.PauseAsync("The application has not started.");
        }

        await start;
        await application.WaitForHealthAsync(HealthStatus.Unhealthy);
        Assert.Contains("Warning: The application starts before its local node", application.Log.All);
    }

    [Fact]
    public async Task Empty_urls_do_not_make_the_settings_count_twice()
    {
        const string Secret = "whsec_dGltZS1tYWNoaW5lLWRlbW8tc2VjcmV0";
        await using var application = new LocalApplication(Data, "Urls=", $"WebhookSecrets={Secret}");

        var options = application.Services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;

        Assert.Equal([Secret], options.WebhookSecrets);
    }

    [Fact]
    public async Task The_test_server_replaces_the_node()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var application = new LocalApplication(Data, server.AddTo);
        await application.StartAsync();
        await server.ConnectWorkersAsync(application.Services);

        await application.Jobs.ScheduleAsync(
            new Greeting("Ada"), after: TimeSpan.FromDays(1), cancellationToken: Token);
        await server.AdvanceAsync(TimeSpan.FromDays(1), cancellationToken: Token);

        await application.WaitForGreetingAsync("Ada");
        Assert.False(Directory.Exists(Data));
        Assert.Empty(
            (await application.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Token)).Entries);
    }

    [Theory]
    [InlineData("route list default --local ~/jobs", 1, "No node has run in this directory.")]
    [InlineData("route list default --local ~/jobs --url http://127.0.0.1:9", 2, "cannot be combined")]
    public async Task Tm_creates_no_node(string line, int status, string cause)
    {
        var result = await _tm.RunAsync(line);

        Assert.Equal(status, result.Status);
        Assert.Contains(cause, result.Errors);
        Assert.False(Directory.Exists(Data));
    }
}
