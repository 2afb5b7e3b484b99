using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>Peers without a key cannot fill the log.</summary>
[Extended]
public sealed partial class LogFloodTests
{
    private const int RequestCount = 60;

    /// <summary>Five lines at once, and one for each minute that a test may take.</summary>
    private const int LinesMax = 10;

    /// <summary>A request with a trailer that is not text. At the level Information, ASP.NET Core logs each request.
    /// </summary>
    private static readonly byte[] BadTrailer = Encoding.Latin1.GetBytes(
        "GET /livez HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\nX: \xff\xfe\r\n\r\n");

    [Fact]
    public async Task A_node_logs_few_lines_for_many_bad_requests_to_all_of_its_ports()
    {
        using var place = new NodePlace();
        using var probe = new NodeProbe(place.Url);
        using var node = new ChildProcess("TimeMachine.Silo.dll", place.Args("--Console:LibraryLevel=information"));
        await probe.WaitForAsync("/readyz", () => node.HasEnded);

        foreach (var port in place.Ports)
        {
            await FloodAsync(port);
        }

        await node.TerminateAsync();
        await node.StatusAsync();

        var counts = Event().Matches(node.Output).CountBy(line => line.Value).ToDictionary();
        Assert.InRange(counts["Microsoft.AspNetCore.Hosting.Diagnostics[1]"], 1, LinesMax);
        Assert.DoesNotContain(counts, count => count.Value >= RequestCount / 2);
    }

    [Fact]
    public async Task The_separate_REST_process_logs_few_lines_for_many_bad_requests()
    {
        using var place = new NodePlace();
        await using var api = new RunningApi(
            place,
            Path.Combine(place.Path, "cluster.db"),
            tls: null,
            "--Logging:LogLevel:Microsoft.AspNetCore=Information");
        await api.Probe.WaitForAsync("/livez", () => false);

        await FloodAsync(place.Ports[2]);

        var lines = api.Log.All.Split('\n');
        Assert.InRange(lines.Count(line => line.Contains("Request starting", StringComparison.Ordinal)), 1, LinesMax);
        Assert.InRange(lines.Count(line => line.StartsWith("Error", StringComparison.Ordinal)), 0, LinesMax);
    }

    private static async Task FloodAsync(int port)
    {
        for (var count = 0; count < RequestCount; count++)
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, port, TestContext.Current.CancellationToken);
            var stream = client.GetStream();
            await stream.WriteAsync(BadTrailer, TestContext.Current.CancellationToken);

            // The server has logged when it ends the connection, which it may do with a reset.
            var end = await Record.ExceptionAsync(
                () => stream.CopyToAsync(Stream.Null, TestContext.Current.CancellationToken));
            Assert.True(end is null or IOException, $"{end}");
        }
    }

    [GeneratedRegex(@"(?<=(info|warn|fail|crit): )[\w.]+\[\d+\]")]
    private static partial Regex Event();
}
