using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Silo.Tests.Cli;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>Instances that share a directory, but not their loopback.</summary>
[Extended]
public sealed class SharedVolumeTests : IDisposable
{
    private readonly TmShell _tm = new();

    public SharedVolumeTests() => Directory.CreateDirectory(Volume);

    private string Volume => Path.Combine(_tm.Directory, "volume");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task No_call_fails_and_no_job_is_lost_while_containers_replace_each_other()
    {
        await Container.RequireAsync();
        using var first = new Container(Volume, "first");
        await first.WaitForProgressAsync();

        // The path of this one's socket is longer than the system allows.
        using var second = new Container(Volume, "second" + new string('x', 120));
        await second.WaitForProgressAsync();
        await first.StopAsync();
        await second.WaitForProgressAsync();
        using var third = new Container(Volume, "third");
        await third.WaitForProgressAsync();
        Assert.Contains("greeting", await _tm.OutputAsync($"route list default --local '{Volume}'"));
        Assert.False(second.Process.HasEnded, second.Process.Output);
        await second.Process.KillTreeAsync();
        await third.WaitForProgressAsync();

        string[] accepted = [.. first.Accepted, .. second.Accepted, .. third.Accepted];
        for (var poll = new Poll(); accepted.Except([.. first.Ran, .. second.Ran, .. third.Ran]).Any();)
        {
            await poll.PauseAsync($"A job is lost.\n{third.Process.Output}");
        }

        await third.StopAsync();
        Assert.All([second, third], static one => Assert.Contains("this one shares it", one.Process.Output));
    }

    [Fact]
    public async Task A_program_on_the_port_of_another_containers_node_gets_no_connection()
    {
        await Container.RequireAsync();
        using var stranger = new TcpListener(IPAddress.Loopback, port: 0);
        stranger.Start();
        var address = $"http://{stranger.LocalEndpoint}";
        await File.WriteAllTextAsync($"{Volume}/address.last", address, Token);
        await File.WriteAllTextAsync($"{Volume}/lock", "", Token);
        using var older = new Container(Volume, "older");
        await older.WaitForProgressAsync();

        // A node of version 0.4 has no socket.
        File.Delete($"{Volume}/node1/socket");
        await using var newer = new LocalApplication(Volume);
        var start = newer.StartAsync();
        var refusal = await _tm.RunAsync($"route list default --local '{Volume}'");
        await newer.Log.SeenAsync(
            "Warning: Another instance has locked the directory, but its node cannot be reached.");

        Assert.Equal(address, newer.Url);
        Assert.Contains("runs in another container", refusal.Errors);
        Assert.Contains("has no socket", (await newer.WaitForHealthAsync(HealthStatus.Unhealthy)).Description);
        await older.Process.KillTreeAsync();
        await start;
        await newer.WaitForHealthAsync(HealthStatus.Healthy);
        Assert.False(stranger.Pending());
    }

    [Fact]
    public async Task A_node_without_a_socket_is_reached_by_its_port_within_one_network()
    {
        Suite.Require(OperatingSystem.IsLinux(), "Only Linux has the socket.");

        // The node cannot replace this by its socket, and connections to it are refused as to a stale one.
        Directory.CreateDirectory($"{Volume}/node1/socket");
        await using var first = new LocalApplication(Volume);
        await using var second = new LocalApplication(Volume);
        await first.StartAsync();
        await second.StartAsync();

        await second.Jobs.ScheduleAsync(new Greeting("Ada"), TimeSpan.FromDays(1), id: "ada", cancellationToken: Token);

        Assert.Contains("Ada", await _tm.OutputAsync($"job get default greeting ada --local '{Volume}'"));
        Assert.Contains("other containers cannot share the node", first.Log.All);
    }
}
