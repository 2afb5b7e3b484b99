using System.Net;
using System.Net.Sockets;
using TimeMachine.Grains.Delivery.Http;

namespace TimeMachine.Grains.Tests.Delivery;

public sealed class RecipientStreamTests
{
    [Fact]
    public async Task A_recipient_that_always_has_more_bytes_does_not_keep_the_thread_that_began_to_read()
    {
        const int ByteCount = 20_000;
        var token = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndpoint, token);
        using var recipient = await listener.AcceptSocketAsync(token);
        await recipient.SendAsync(new byte[ByteCount], token);
        await using var stream = new RecipientStream(socket);

        var endsOnPool = await Task.Factory
            .StartNew(ReadAllAsync, token, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();

        Assert.True(endsOnPool);

        async Task<bool> ReadAllAsync()
        {
            for (var count = 0; count < ByteCount;)
            {
                count += await stream.ReadAsync(new byte[1], token);
            }

            return Thread.CurrentThread.IsThreadPoolThread;
        }
    }
}
