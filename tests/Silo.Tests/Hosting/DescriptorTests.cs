using System.Net;
using System.Net.Sockets;
using TimeMachine.Cli.Local;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>A node that may open few files, and clients that hold as many connections as they get.</summary>
public sealed class DescriptorTests
{
    private const string Limit = "ulimit -n 4000 && exec dotnet \"$@\"";
    private const int IdleCount = 1_500;

    [Fact]
    public async Task Idle_connections_to_all_ports_do_not_stop_creates_and_deliveries()
    {
        using var place = new NodePlace();
        using var probe = new NodeProbe(place.Url);
        var delivered = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var recipient = await Recipient.StartAsync((_, job) => delivered.TrySetResult(job));
        var dll = Path.Combine(AppContext.BaseDirectory, "TimeMachine.Silo.dll");
        using var node = new ChildProcess(
            "bash",
            ["-c", Limit, "bash", dll, .. place.Args("--Webhooks:AllowLoopback=true")],
            new Dictionary<string, string>());
        await probe.WaitForAsync("/readyz", () => node.HasEnded);

        var idle = new List<Socket>();
        foreach (var port in place.Ports)
        {
            for (var i = 0; i < IdleCount; i++)
            {
                idle.Add(await ConnectAsync(port));
            }
        }

        await probe.WaitForAsync("/readyz", () => node.HasEnded);
        var route = $$"""{"webhook_url":"{{recipient.Url}}"}""";
        var (status, text) = await probe.SendAsync(HttpMethod.Put, "/route/shop/hook", route);
        Assert.True(status == HttpStatusCode.Created, text);
        const string Job = """{"id":"order-42","delay_ms":0,"route":"hook","meta":1}""";
        (status, text) = await probe.SendAsync(HttpMethod.Post, "/job/shop/timeouts", Job);
        Assert.True(status == HttpStatusCode.Created, text);
        Assert.Equal(
            "order-42",
            await delivered.Task.WaitAsync(TimeSpan.FromMinutes(5), TestContext.Current.CancellationToken));

        var (_, metrics) = await probe.GetAsync("/metrics");
        Assert.Contains("timemachine_descriptors_max 4000\n", metrics, StringComparison.Ordinal);
        // A connection that is too young to be idle is refused in place of an idle one.
        Assert.Matches("timemachine_connections_(closed_idle|refused)_total{port=\"rest\"} [1-9]", metrics);
        idle.ForEach(socket => socket.Dispose());
    }

    /// <summary>Connects. A node that closes the connection at once has refused it.</summary>
    private static async Task<Socket> ConnectAsync(int port)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, port);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionReset)
        {
            socket.Close();
        }

        return socket;
    }
}
