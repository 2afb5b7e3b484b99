using System.Net.Sockets;
using System.Text;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Connections;

/// <summary>Connections that send nothing, or half of a request.</summary>
public sealed class IdleConnectionTests
{
    [Theory]
    [InlineData("")]
    [InlineData("GET /livez HTTP/1.1\r\nHost: a")]
    public async Task Connections_that_ask_for_nothing_keep_nobody_out(string begun)
    {
        await using var host = await ApiHost.StartAsync(new ApiOptions { AllowAnonymous = true, ConnectionsMax = 16 });
        Assert.Equal(200, (await host.SendAsync("GET", "/livez")).Status);
        var idle = new List<Socket>();
        for (var i = 0; i < 100; i++)
        {
            idle.Add(await RawClient.BeginAsync(host.Address, Encoding.ASCII.GetBytes(begun)));

            // If the server admitted many at once, the client's connection would be the one that is idle longest.
            for (var poll = new Poll(); host.ConnectionCount + idle.Count(IsClosed) <= idle.Count;)
            {
                await poll.PauseAsync("The server has not admitted the connection.");
            }

            host.Clock.Advance(TimeSpan.FromSeconds(2));
            Assert.Equal(200, (await host.SendAsync("GET", "/livez")).Status);
        }

        Assert.Equal(201, (await host.PutJobAsync("in-spite-of-them")).Status);
        var newcomer = await RawClient.SendAsync(host.Address, "GET /livez HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray());
        Assert.Equal(200, newcomer.Status);
        idle.ForEach(socket => socket.Dispose());
    }

    /// <summary>The server sends nothing on an idle connection but its end.</summary>
    private static bool IsClosed(Socket socket) => socket.Poll(0, SelectMode.SelectRead);
}
