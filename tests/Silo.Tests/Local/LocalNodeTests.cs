using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using TimeMachine.Chaos.Tests;
using TimeMachine.Cli.Local;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>The life of a local node, with real processes.</summary>
[SupportedOSPlatform("linux")]
[Extended]
public sealed class LocalNodeTests : IDisposable
{
    private readonly TmShell _tm = new();

    public LocalNodeTests() => Suite.Require(OperatingSystem.IsLinux(), "The tests find the node in /proc.");

    // A path may have characters that have a meaning in a connection string or a command.
    private string Data => Path.Combine(_tm.Directory, "my jobs; \"ü\"=1");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task A_node_runs_jobs_and_is_closed_to_others()
    {
        Directory.CreateDirectory(Data).UnixFileMode = (UnixFileMode)0b111_101_101;
        await using var application = new LocalApplication(Data);

        // The host has not started yet.
        await application.Jobs.ScheduleAsync(
            new Greeting("Ada"), after: TimeSpan.Zero, id: "a/b %41?", cancellationToken: Token);
        await application.StartAsync();

        await application.WaitForGreetingAsync("Ada");
        await application.WaitForHealthAsync(HealthStatus.Healthy);
        Assert.NotNull(await application.Jobs.GetAsync<Greeting>("a/b %41?", cancellationToken: Token));
        Assert.Contains("a/b %41?", await _tm.OutputAsync($"job list default greeting --local '{Data}' -o csv"));
        Assert.Contains("MiB (TimeMachine:Node:MemoryLimitMib)", application.Log.All);
        Assert.Contains($"{application.Url}/console", application.Log.All);
        Assert.DoesNotContain(
            (await File.ReadAllTextAsync($"{Data}/key", Token)).Split(' ')[2].Trim(), application.Log.All);

        // A file that is being replaced may disappear. Exists also reads and keeps the mode.
        var folder = new DirectoryInfo(Data);
        var entries = folder.GetFileSystemInfos().Append(folder).Where(static entry => entry.Exists).ToList();
        Assert.Contains(entries, static entry => entry.Name == "cluster.plan");
        Assert.All(entries, static entry => Assert.Equal(0, (int)entry.UnixFileMode & 0b000_111_111));

        using var stranger = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var response = await stranger.GetAsync(new Uri($"{application.Url}/route/default"), Token);
        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        var hook = new RouteSpec { WebhookUrl = application.Url };
        var refusal = await Assert.ThrowsAsync<TimeMachineException>(
            () => application.Client.Routes().PutAsync("hook", hook, cancellationToken: Token));
        Assert.Contains("loopback", refusal.Message, StringComparison.OrdinalIgnoreCase);

        await application.StopAsync();
        Assert.Empty(LocalApplication.NodesOf(Data));
    }

    [Fact]
    public async Task A_killed_node_returns_with_its_jobs_even_if_its_port_is_taken()
    {
        await using var application = new LocalApplication(Data);
        await application.StartAsync();
        await application.Jobs.ScheduleAsync(
            new Greeting("Ada"), after: TimeSpan.FromDays(1), id: "ada", cancellationToken: Token);
        var port = new Uri(application.Url).Port;

        // The node cannot start while its encryption key is a link to a missing file.
        File.Move($"{Data}/encryption.key", $"{Data}/saved");
        File.CreateSymbolicLink($"{Data}/encryption.key", $"{Data}/secret");
        application.KillNode();
        await application.Log.SeenAsync("Could not find file");
        var down = await application.WaitForHealthAsync(HealthStatus.Unhealthy);
        using var squatter = await ListenAsync(port);
        File.Move($"{Data}/saved", $"{Data}/secret");

        Assert.NotNull(await application.Jobs.GetAsync<Greeting>("ada", cancellationToken: Token));
        Assert.Contains("encryption.key", down.Description);
        Assert.Contains("The node has ended with status 137.", application.Log.All);
        Assert.NotEqual(port, new Uri(application.Url).Port);
        await application.WaitForHealthAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_second_instance_shares_the_node_and_then_takes_it_over()
    {
        await using var first = new LocalApplication(Data);
        await using var second = new LocalApplication(Data);
        await first.StartAsync();
        await second.StartAsync();
        await second.Jobs.ScheduleAsync(
            new Greeting("Ada"), after: TimeSpan.FromDays(1), id: "ada", cancellationToken: Token);
        Assert.NotNull(await first.Jobs.GetAsync<Greeting>("ada", cancellationToken: Token));
        Assert.Single(LocalApplication.NodesOf(Data));

        await first.StopAsync();
        await second.Jobs.ScheduleAsync(new Greeting("Grace"), after: TimeSpan.Zero, cancellationToken: Token);

        await second.WaitForGreetingAsync("Grace");
        Assert.NotNull(await second.Jobs.GetAsync<Greeting>("ada", cancellationToken: Token));
    }

    [Fact]
    public async Task A_directory_of_a_newer_version_is_refused_and_stays_whole()
    {
        await using (var newer = new LocalApplication(Data))
        {
            await newer.Jobs.ScheduleAsync(
                new Greeting("Ada"), after: TimeSpan.FromDays(1), id: "ada", cancellationToken: Token);
        }

        await using var older = new LocalApplication(Data, "LocalNode:Node:FeatureLevelMax=6");
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(older.StartAsync);

        Assert.Contains(Data, refusal.Message);
        Assert.Contains("The data is intact.", refusal.Message);
        Assert.Contains("Critical: Local node: ", older.Log.All);
        Assert.Contains("Ada", await _tm.OutputAsync($"job get default greeting ada --local '{Data}'"));
    }

    [Fact]
    public async Task A_node_that_tm_starts_has_the_last_settings_and_sends_no_webhook()
    {
        string[] older = ["LocalNode:Node:FeatureLevelMax=6", "LocalNode:Webhooks:AllowLoopback=true"];
        var arrived = new TaskCompletionSource();
        await using var recipient = await Recipient.StartAsync((_, _) => { arrived.TrySetResult(); });
        await using (var application = new LocalApplication(Data, older))
        {
            await application.StartAsync();
        }

        // An older application would not have this setting.
        var settings = await File.ReadAllLinesAsync($"{Data}/settings", Token);
        var others = Array.FindAll(settings, static line => !line.Contains("FeatureLevel", StringComparison.Ordinal));
        Assert.Equal(settings.Length - 1, others.Length);
        await File.WriteAllTextAsync($"{Data}/settings", string.Join('\n', others), Token);
        File.Delete($"{Data}/settings.copy");
        await _tm.OutputAsync($"route set default hook --webhook-url {recipient.Url} --local '{Data}'");
        await _tm.OutputAsync($"job create default orders --id 1 --route hook --in 0s --local '{Data}'");
        var job = await _tm.OutputAsync($"job get default orders 1 -o json --local '{Data}'");

        Assert.Equal("scheduled", (string?)JsonNode.Parse(job)!["state"]);
        Assert.False(arrived.Task.IsCompleted);
        await using var again = new LocalApplication(Data, older);
        await again.StartAsync();
        await arrived.Task.WaitAsync(TimeSpan.FromMinutes(5), Token);
    }

    [Fact]
    public async Task A_signal_to_the_node_alone_restarts_it()
    {
        await using var application = new LocalApplication(Data);
        await application.StartAsync();

        var node = Assert.Single(LocalApplication.NodesOf(Data));
        using var kill = new ChildProcess("bash", ["-c", $"kill -TERM {node}"], new Dictionary<string, string>());

        await application.Log.SeenAsync("The node has ended with status 0.");
        await application.WaitForHealthAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_signal_to_both_processes_leaves_the_node_to_the_stopping_application()
    {
        await using var application = new LocalApplication(Data);
        await application.StartAsync();
        var node = Assert.Single(LocalApplication.NodesOf(Data));

        application.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        using var kill = new ChildProcess("bash", ["-c", $"kill -TERM {node}"], new Dictionary<string, string>());
        await application.Log.SeenAsync("runs until the application has stopped");

        await application.Jobs.ScheduleAsync(new Greeting("Ada"), after: TimeSpan.Zero, cancellationToken: Token);
        Assert.Equal([node], LocalApplication.NodesOf(Data));
    }

    [Fact]
    public async Task A_program_that_has_the_chosen_port_gets_no_request()
    {
        using var squatter = await ListenAsync(0);
        var port = ((IPEndPoint)squatter.LocalEndpoint).Port;
        await using var application = new LocalApplication(Data, $"LocalNode:Listen:RestPort={port}");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(application.StartAsync);

        Assert.Contains("is in use", refusal.Message);
        Assert.False(squatter.Pending());
    }

    [Theory]
    [InlineData(512, 512)]
    [InlineData(4_096, 1_024)]
    [InlineData(65_536, 2_048)]
    public void The_node_gets_a_quarter_of_the_memory_within_limits(long machineMib, long shareMib) =>
        Assert.Equal(shareMib, TimeMachine.Local.LocalSettings.ShareMibOf(machineMib));

    [Fact]
    public async Task A_node_ends_with_a_killed_tm_dev_and_an_application_opens_its_directory()
    {
        var port = FreePorts.First();
        using var parent = _tm.Start($"dev --data '{Data}' --port {port} --listen-port {port + 3}");
        await parent.WaitForOutputAsync("Try this");
        Assert.Single(LocalApplication.NodesOf(Data));
        Assert.Null(new TimeMachine.Local.LocalDirectory(Data).TryLock());

        parent.Kill();

        for (var poll = new Poll(); LocalApplication.NodesOf(Data).Count > 0;)
        {
            await poll.PauseAsync("The node has outlived its parent.");
        }

        await using var application = new LocalApplication(Data);
        await application.StartAsync();
        await application.WaitForHealthAsync(HealthStatus.Healthy);
        Assert.NotNull(await application.Client.Routes("dev").GetAsync("catcher", cancellationToken: Token));
    }

    [Fact]
    public async Task Tm_dev_opens_the_directory_of_an_application_and_gives_it_back()
    {
        await using (var before = new LocalApplication(Data))
        {
            await before.Jobs.ScheduleAsync(
                new Greeting("Ada"), after: TimeSpan.FromDays(1), id: "ada", cancellationToken: Token);
        }

        var port = FreePorts.First();
        using (var dev = _tm.Start($"dev --data '{Data}' --port {port} --listen-port {port + 3}"))
        {
            await dev.WaitForOutputAsync("Try this");
            await dev.TerminateAsync();
            await dev.StatusAsync();
        }

        await using var after = new LocalApplication(Data);
        await after.Jobs.RunAsync<Greeting>("ada", Token);
        await after.StartAsync();

        await after.WaitForGreetingAsync("Ada");
        Assert.NotNull(await after.Client.Routes("dev").GetAsync("catcher", cancellationToken: Token));
        Assert.Empty(Directory.GetFiles(Data, "cluster.db*"));
    }

    /// <summary>Another test's connection may have the port for a moment.</summary>
    private static async Task<TcpListener> ListenAsync(int port)
    {
        for (var poll = new Poll(); ;)
        {
            var listener = new TcpListener(IPAddress.Loopback, port);
            try
            {
                listener.Start();
                return listener;
            }
            catch (SocketException error)
            {
                listener.Dispose();
                await poll.PauseAsync(error.Message);
            }
        }
    }
}
