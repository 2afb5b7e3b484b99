using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using TimeMachine.Cli.Local;
using static System.StringComparison;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>A node that may open few files, and clients that hold as many connections as they get.</summary>
[Extended]
public sealed class DescriptorTests
{
    private const int IdleCount = 1_500;

    [Fact]
    public async Task Idle_connections_to_all_ports_do_not_stop_creates_and_deliveries()
    {
        using var place = new NodePlace();
        using var probe = new NodeProbe(place.Url);
        var delivered = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var recipient = await Recipient.StartAsync((_, job) => delivered.TrySetResult(job));
        using var node = Start(descriptorsMax: 4_000, place.Args("--Webhooks:AllowLoopback=true"));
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

    [Fact]
    public async Task Connections_leave_some_descriptors_free_and_all_ports_work_after_them()
    {
        const int DescriptorsMax = 600;
        using var place = new NodePlace();
        using var probe = new NodeProbe(place.Url);
        using var node = Start(DescriptorsMax, place.Args("--Listen:ConnectionsMax=4000", "--Api:ConnectionsMax=4000"));
        await probe.WaitForAsync("/readyz", () => node.HasEnded);

        // The ports' queues hold the connections that the node does not accept. REST keeps idle ones the longest.
        var idle = new List<Socket>();
        foreach (var port in Enumerable.Repeat(place.Ports[2], 450).Concat(place.Ports).Concat(place.Ports))
        {
            idle.Add(await ConnectAsync(port));
        }

        for (var poll = new Poll(); CountDescriptors(node) < DescriptorsMax - 36;)
        {
            await poll.PauseAsync("the node still accepts connections");
        }

        // The probe still has its connection.
        await probe.WaitForAsync("/readyz", () => node.HasEnded);
        Assert.InRange(CountDescriptors(node), 0, DescriptorsMax - 1);
        idle.ForEach(socket => socket.Dispose());
        using var later = new NodeProbe(place.Url);
        await later.WaitForAsync("/readyz", () => node.HasEnded);
        foreach (var port in place.Ports.Take(2))
        {
            using var socket = await ConnectAsync(port);
            socket.Shutdown(SocketShutdown.Send);
            await AssertClosedByNodeAsync(socket);
        }
    }

    [Fact]
    public async Task Webhooks_wait_for_descriptors_and_lose_no_attempt()
    {
        const int DescriptorsMax = 700;
        const int RouteCount = 60;
        const int JobsPerRoute = 10;
        using var place = new NodePlace();
        using var probe = new NodeProbe(place.Url);
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var attempts = new ConcurrentDictionary<string, string?>();
        await using var recipient = await Recipient.StartAsync(port: 0, http =>
        {
            attempts.TryAdd($"{http.Request.Headers["webhook-id"]}", http.Request.Headers["Time-Machine-Attempt"]);
            return released.Task.WaitAsync(http.RequestAborted);
        });
        using var node = Start(DescriptorsMax, place.Args("--Webhooks:AllowLoopback=true"));
        await probe.WaitForAsync("/readyz", () => node.HasEnded);

        for (var route = 0; route < RouteCount; route++)
        {
            var spec = $$"""{"webhook_url":"{{recipient.Url}}","timeout_ms":60000}""";
            var jobs = Enumerable.Repeat("""{"delay_ms":0,"route":"hook"}""", JobsPerRoute);
            var (status, text) = await probe.SendAsync(HttpMethod.Put, $"/route/shop{route}/hook", spec);
            Assert.True(status == HttpStatusCode.Created, text);
            await probe.SendAsync(HttpMethod.Post, $"/job/shop{route}/timeouts/batch", $"[{string.Join(',', jobs)}]");
        }

        for (var poll = new Poll(); !node.Output.Contains("Webhooks wait for file descriptors", Ordinal);)
        {
            Assert.False(node.HasEnded);
            Assert.InRange(CountDescriptors(node), 0, DescriptorsMax - 16);
            await poll.PauseAsync("no webhook waits");
        }

        released.SetResult();
        for (var poll = new Poll(); attempts.Count < RouteCount * JobsPerRoute;)
        {
            await poll.PauseAsync("some jobs have not arrived");
        }

        Assert.All(attempts.Values, static attempt => Assert.Equal("1", attempt));
    }

    private static ChildProcess Start(int descriptorsMax, List<string> args)
    {
        var dll = Path.Combine(AppContext.BaseDirectory, "TimeMachine.Silo.dll");
        return new ChildProcess(
            "bash",
            ["-c", $"ulimit -n {descriptorsMax} && exec dotnet \"$@\"", "bash", dll, .. args],
            new Dictionary<string, string>());
    }

    private static int CountDescriptors(ChildProcess node) =>
        Directory.GetFileSystemEntries($"/proc/{node.Id}/fd").Length;

    /// <summary>A connection that stays in the port's queue is never closed.</summary>
    private static async Task AssertClosedByNodeAsync(Socket socket)
    {
        var error = await Record.ExceptionAsync(() => socket.ReceiveAsync(new byte[1])
            .WaitAsync(TimeSpan.FromMinutes(5), TestContext.Current.CancellationToken));
        Assert.True(error is null or SocketException, $"{error}");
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
