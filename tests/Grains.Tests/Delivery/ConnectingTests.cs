using System.Net;
using System.Net.Sockets;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery.Http;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>From a route's address to a connection.</summary>
public sealed class ConnectingTests
{
    [Fact, Extended]
    public async Task A_silent_address_of_a_name_delays_a_delivery_and_does_not_stop_it()
    {
        using var recipient = StreamRecipient.Answering();
        using var silent = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        silent.Bind(new IPEndPoint(IPAddress.Parse("127.0.0.2"), recipient.Port));
        silent.Listen(0);
        using var first = await FillAsync(silent);
        using var bench = new SenderBench();
        bench.Names.Answer("two.example", "127.0.0.2", "127.0.0.1");

        var result = await bench.SendAsync($"http://two.example:{recipient.Port}/");

        Assert.Equal(AttemptVerdict.Done, result.Verdict);
    }

    [Fact]
    public async Task A_forbidden_address_of_a_name_is_skipped()
    {
        using var recipient = StreamRecipient.Answering();
        using var bench = new SenderBench();
        bench.Names.Answer("mixed.example", "169.254.169.254", "10.0.0.5", "127.0.0.1");

        Assert.Equal(AttemptVerdict.Done, (await bench.SendAsync($"http://mixed.example:{recipient.Port}/")).Verdict);
    }

    [Fact]
    public async Task A_wrong_answer_of_a_name_server_is_tried_again()
    {
        var time = new ManualTime();
        using var recipient = StreamRecipient.Answering();
        using var bench = new SenderBench(time: time);
        var url = $"http://moody.example:{recipient.Port}/";
        bench.Names.Answer("moody.example", "0.0.0.0");

        var wrong = await bench.SendAsync(url);
        bench.Names.Answer("moody.example", "127.0.0.1");
        time.Advance(TimeSpan.FromSeconds(1));
        var right = await bench.SendAsync(url);

        Assert.Equal((AttemptVerdict.HoldRoute, AttemptError.TargetForbidden, true),
            (wrong.Verdict, wrong.Error, wrong.WroteNothing));
        Assert.Equal(AttemptVerdict.Done, right.Verdict);
    }

    [Theory]
    [InlineData(SocketError.HostNotFound, AttemptError.NoSuchName)]
    [InlineData(SocketError.TryAgain, AttemptError.NoNameAnswer)]
    public async Task A_name_that_is_not_found_holds_the_route(SocketError failure, AttemptError error)
    {
        using var bench = new SenderBench();
        bench.Names.Fail("gone.example", failure);

        var result = await bench.SendAsync("http://gone.example/");

        Assert.Equal((AttemptVerdict.HoldRoute, error, true), (result.Verdict, result.Error, result.WroteNothing));
    }

    [Fact, Extended]
    public async Task A_name_that_moves_takes_its_requests_along_within_30_seconds()
    {
        var time = new ManualTime();
        using var old = StreamRecipient.Answering();
        using var bench = new SenderBench(time: time);
        using var moved = new TcpListener(IPAddress.Parse("127.0.0.3"), old.Port);
        moved.Start();
        var url = $"http://moving.example:{old.Port}/";
        bench.Names.Answer("moving.example", "127.0.0.1");
        await bench.SendAsync(url);

        bench.Names.Answer("moving.example", "127.0.0.3");
        time.Advance(TimeSpan.FromSeconds(30));
        var after = bench.Begin(SenderBench.RouteTo(url));

        using var connection = await moved.AcceptTcpClientAsync(TestContext.Current.CancellationToken);
        Assert.False(after.Ended.IsCompleted);
        Assert.Single(old.Requests);
    }

    [Fact]
    public async Task An_attempt_that_is_over_when_it_is_connected_writes_nothing()
    {
        using var recipient = StreamRecipient.Answering();
        using var bench = new SenderBench();
        var route = SenderBench.RouteTo($"http://127.0.0.1:{recipient.Port}/");
        var refusing = new RefusingLink();

        bench.Sender.Send(SenderBench.AttemptOf(route, "{\"n\":1}", DeliveryMode.AtLeastOnce), refusing);
        await refusing.Asked;
        await bench.SendAsync(route, "{\"n\":2}");

        Assert.EndsWith("{\"n\":2}", Assert.Single(recipient.Requests), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(DeliveryMode.AtLeastOnce)]
    [InlineData(DeliveryMode.AtMostOnce)]
    public async Task A_connection_that_closes_while_the_job_waits_for_its_time_is_used_for_no_request(
        DeliveryMode mode)
    {
        var isClosed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var recipient = new StreamRecipient(async stream =>
        {
            if (!isClosed.Task.IsCompleted)
            {
                stream.Close();
                isClosed.SetResult();
                return;
            }

            await RawRecipient.ReadRequestAsync(stream);
            await stream.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
        });
        using var bench = new SenderBench();
        var permission = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var link = new OpenLink(permission);
        var route = SenderBench.RouteTo($"http://127.0.0.1:{recipient.Port}/");
        bench.Sender.Send(SenderBench.AttemptOf(route, "{}", mode), link);
        await link.Asked;
        await isClosed.Task;

        permission.SetResult(true);

        var result = await link.Ended;
        Assert.Equal((AttemptError.ConnectClosed, true), (result.Error, result.WroteNothing));
        Assert.Equal(AttemptVerdict.Done, (await bench.SendAsync(route, mode: mode)).Verdict);
        Assert.Equal(2, recipient.Connections);
    }

    /// <summary>The permission to write is for now, and a new connection takes time.</summary>
    [Fact]
    public async Task A_closed_connection_that_was_used_before_gives_the_job_back()
    {
        var mayClose = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var isClosed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var recipient = new StreamRecipient(async stream =>
        {
            await RawRecipient.ReadRequestAsync(stream);
            await stream.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
            await mayClose.Task;
            stream.Close();
            isClosed.TrySetResult();
        });
        using var bench = new SenderBench();
        var route = SenderBench.RouteTo($"http://127.0.0.1:{recipient.Port}/");
        await bench.SendAsync(route);
        var permission = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var link = new OpenLink(permission);
        bench.Sender.Send(SenderBench.AttemptOf(route, "{}", DeliveryMode.AtLeastOnce), link);
        await link.Asked;
        mayClose.SetResult();
        await isClosed.Task;

        permission.SetResult(true);

        Assert.Equal(AttemptVerdict.NotSent, (await link.Ended).Verdict);
        Assert.Equal(AttemptVerdict.Done, (await bench.SendAsync(route)).Verdict);
        Assert.Equal(2, recipient.Connections);
    }

    /// <summary>Only the kernel's count of acknowledged bytes tells the two apart.</summary>
    [Theory, Extended]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_is_provably_unread_only_if_the_recipient_closed_before_it_arrived(bool isRead)
    {
        Suite.Require(OperatingSystem.IsLinux(), "Other systems do not tell it.");
        var stopping = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndpoint, stopping);
        using var recipient = await listener.AcceptSocketAsync(stopping);
        using var connection = new Connection(
            socket, new NetworkStream(socket, ownsSocket: true), IPAddress.Loopback, TimeProvider.System);
        if (!isRead)
        {
            recipient.Close();
        }

        connection.Begin(TimeSpan.FromMinutes(1), new OpenLink());
        await connection.WriteAsync("POST / HTTP/1.1\r\n\r\n"u8.ToArray());
        if (isRead)
        {
            await recipient.ReceiveAsync(new byte[1_000], stopping);
            recipient.Close();
        }

        Assert.Equal(0, await connection.Stream.ReadAsync(new byte[1], stopping));
        Assert.Equal(!isRead, connection.WasClosedUnread());
    }

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(1, 1, true)]
    [InlineData(1, 20, false)]
    public void An_unchanged_counter_of_acknowledged_bytes_is_proof_unless_it_is_0(int before, int after, bool isProof)
    {
        var earlier = new TcpState(IsEstablished: true, (ulong)before);
        var later = new TcpState(IsEstablished: false, (ulong)after);

        Assert.Equal(isProof, later.ProvesNoAckSince(earlier));
    }

    [Theory]
    [InlineData(DeliveryMode.AtMostOnce, 0, 2)]
    [InlineData(DeliveryMode.AtLeastOnce, 4_000, 1)]
    [InlineData(DeliveryMode.AtLeastOnce, 40_000, 2)]
    public async Task An_idle_connection_is_used_again_for_a_while(DeliveryMode mode, int idleMs, int connections)
    {
        var time = new ManualTime();
        using var recipient = StreamRecipient.Answering();
        using var bench = new SenderBench(time: time);
        var url = $"http://127.0.0.1:{recipient.Port}/";
        await bench.SendAsync(url);

        time.Advance(TimeSpan.FromMilliseconds(idleMs));
        var result = await bench.SendAsync(url, mode: mode);

        Assert.Equal(AttemptVerdict.Done, result.Verdict);
        Assert.Equal(connections, recipient.Connections);
    }

    /// <summary>Occupies the only place in a listener's queue: the system then drops further requests to
    /// connect.</summary>
    private static async Task<Socket> FillAsync(Socket listener)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndPoint!, TestContext.Current.CancellationToken);
        return socket;
    }
}
