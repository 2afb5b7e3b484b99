using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Grains.Links;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Links;

/// <summary>Both ends of a link on real sockets. The clock stands still, so no time limit ends a link.</summary>
public sealed class LinkTests : IDisposable
{
    private const int PatienceMs = 300_000;
    private static readonly NodeId Node = new(2);
    private readonly ManualTime _time = new();
    private readonly BlockingCollection<Frame> _arrived = [];
    private readonly ManualResetEventSlim _mayRead = new(initialState: true);
    private readonly LinkListener _listener;

    public LinkTests() =>
        _listener = new LinkListener(IPAddress.Loopback, new PeerLinkOptions(), _time, NullLogger.Instance);

    public void Dispose()
    {
        _listener.Dispose();
        _mayRead.Set();
    }

    [Fact]
    public async Task An_unreachable_node_is_asked_for_a_link_every_second_however_long_it_is_away()
    {
        using var dialer = new LinkDialer("node2", new PeerLinkOptions(), _time, NullLogger.Instance);
        var askedCount = 0;

        dialer.Start(IPAddress.Loopback, () =>
        {
            Interlocked.Increment(ref askedCount);
            throw new TimeoutException();
        });

        var poll = new Poll();
        while (Volatile.Read(ref askedCount) < 12)
        {
            _time.RunTimersWithin(TimeSpan.FromSeconds(1));
            await poll.PauseAsync("The dialer pauses for more than a second.");
        }
    }

    [Fact]
    public void A_receiver_that_pauses_never_blocks_the_sender_and_then_gets_everything_in_order()
    {
        _mayRead.Reset();
        using var link = Open(Offer());
        var writer = new Thread(link.Run) { IsBackground = true };
        writer.Start();
        var sentCount = 0;

        while (link.HasRoom)
        {
            Send(link, [.. BitConverter.GetBytes(sentCount++), .. new byte[10_000]]);
        }

        _mayRead.Set();

        Assert.All(Enumerable.Range(0, sentCount), number => Assert.Equal(number, BitConverter.ToInt32(Next())));
        link.Close("done");
        Assert.True(writer.Join(PatienceMs));
        Assert.Equal("done", link.WhyClosed);
    }

    [Fact]
    public void The_backlog_has_a_limit()
    {
        _mayRead.Reset();
        using var link = Open(Offer());
        var body = new byte[1 << 20];

        for (var sent = 0; sent < 2 * OutboundLink.BacklogBytesMax; sent += body.Length)
        {
            Send(link, body);
        }

        Assert.Equal("The other node reads too slowly.", link.WhyClosed);
    }

    [Fact]
    public void A_link_whose_pings_are_not_answered_is_avoided_and_later_closed()
    {
        _mayRead.Reset();
        using var link = Open(Offer());
        Send(link, [1]);
        Next();

        for (var i = 0; i < OutboundLink.MissedPingsMax; i++)
        {
            Ping(link);
            Assert.Equal((i == 0, null), (link.HasRoom, link.WhyClosed));
        }

        Ping(link);

        Assert.Equal("The other node does not respond to pings.", link.WhyClosed);
    }

    [Fact]
    public void A_ping_waits_briefly_for_other_frames()
    {
        _mayRead.Reset();
        using var link = Open(Offer());
        Send(link, [1]);
        Next();
        Ping(link);
        _time.Advance(TimeSpan.FromMilliseconds(250));

        link.Flush();
        var hadRoom = link.HasRoom;
        Send(link, [2]);

        // A link has no room after its second unanswered ping.
        Assert.Equal((true, false), (hadRoom, link.HasRoom));
    }

    [Fact]
    public void A_link_whose_pings_are_answered_stays_open()
    {
        using var link = Open(Offer());

        for (var i = 0; i < 3 * OutboundLink.MissedPingsMax; i++)
        {
            Ping(link);
            Assert.Null(link.WhyClosed);
            Send(link, [1]);
            Assert.Equal([1], Next());
        }
    }

    [Fact]
    public void A_ticket_that_is_guessed_replaced_or_used_opens_no_link()
    {
        var (replaced, used) = (Offer(), Offer());
        using var link = Open(used);
        var guessed = Offer() with { Ticket = new byte[LinkOffer.SecretBytes] };

        Assert.All([guessed, replaced, used], offer => Assert.ThrowsAny<IOException>(() => Open(offer)));

        Send(link, [7]);
        Assert.Equal([7], Next());
    }

    [Fact]
    public void An_offer_expires()
    {
        var offer = Offer();

        _time.Advance(2 * LinkOffer.HandshakeMax);

        Assert.True(LinkFaults.IsExpected(Assert.ThrowsAny<Exception>(() => Open(offer))));
    }

    [Fact]
    public void A_listener_that_does_not_know_the_receipt_is_refused()
    {
        var offer = Offer() with { Receipt = new byte[LinkOffer.SecretBytes] };

        Assert.Throws<InvalidDataException>(() => Open(offer));
    }

    [Fact]
    public void Silent_strangers_are_dropped_and_keep_no_node_out()
    {
        var offer = Offer();
        var strangers = Enumerable.Range(0, LinkListener.HandshakesMax)
            .Select(_ => new TcpClient("127.0.0.1", _listener.Port)).ToList();

        using var link = Open(offer);
        Send(link, [7]);

        Assert.Equal([7], Next());
        Assert.True(strangers[0].Client.Poll(TimeSpan.FromMilliseconds(PatienceMs), SelectMode.SelectRead));
        Assert.Equal(0, strangers[0].Available);
        strangers.ForEach(static stranger => stranger.Dispose());
    }

    [Fact]
    public void A_link_that_gets_no_thread_is_closed_and_the_next_one_opens()
    {
        var start = _listener.Start;
        _listener.Start = _ => throw new IOException("no thread");
        Assert.True(LinkFaults.IsExpected(Assert.ThrowsAny<Exception>(() => Open(Offer()))));

        _listener.Start = start;
        using var link = Open(Offer());
        Send(link, [7]);

        Assert.Equal([7], Next());
    }

    private LinkOffer Offer() => _listener.Offer(Node, frames =>
    {
        frames.ForEach(_arrived.Add);
        return _mayRead.Wait(PatienceMs);
    });

    private OutboundLink Open(LinkOffer offer) =>
        OutboundLink.Open(IPAddress.Loopback, offer, new PeerLinkOptions(), _time);

    private void Ping(OutboundLink link)
    {
        _time.Advance(TimeSpan.FromMilliseconds(275));
        link.Flush();
    }

    private byte[] Next() => _arrived.TryTake(out var frame, PatienceMs) ? frame.Body : throw new TimeoutException();

    private static void Send(OutboundLink link, byte[] body)
    {
        link.Add(FrameKind.Message, body);
        link.Flush();
    }
}
