using System.Diagnostics.Metrics;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Api.Connections;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Connections;

/// <summary>Who is let in, who has to go.</summary>
public sealed class ConnectionGateTests
{
    private const int Max = 16;
    private const int PerAddressMax = 8;
    private const int EachBytes = 32 * 1024;

    private readonly FixedClock _clock = new();

    [Fact]
    public void At_the_limit_a_new_connection_closes_the_one_that_was_idle_for_longest()
    {
        var gate = Gate();
        var links = Enumerable.Range(1, Max + 2).Select(host => From($"10.0.0.{host}")).ToList();

        var entered = links.ConvertAll(gate.TryEnter);

        Assert.DoesNotContain(null, entered);
        Assert.Equal([true, true, false], links.Take(3).Select(link => link.IsClosed));
        Assert.Equal(Max, gate.Count);
    }

    [Fact]
    public void A_connection_with_a_request_under_way_or_just_answered_is_not_closed_for_another()
    {
        var gate = Gate();
        var busy = Enumerable.Range(1, Max).Select(host => From($"10.0.0.{host}")).ToList();
        var places = busy.ConvertAll(link =>
        {
            var place = gate.TryEnter(link)!;
            place.BeginRequest();
            return place;
        });

        Assert.Null(gate.TryEnter(From("10.0.1.1")));
        places[0].EndRequest();
        Assert.Null(gate.TryEnter(From("10.0.1.2")));
        Assert.DoesNotContain(true, busy.Select(link => link.IsClosed));

        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.NotNull(gate.TryEnter(From("10.0.1.3")));
        Assert.True(busy[0].IsClosed);
        places[0].Dispose();
        Assert.Equal(Max, gate.Count);
    }

    [Theory]
    [InlineData("192.0.2.7", "192.0.2.7")]
    [InlineData("192.0.2.7", "::ffff:192.0.2.7")]
    [InlineData("2001:db8::1", "2001:db8::ffff:2")]
    public void One_address_has_only_its_part_and_the_others_keep_theirs(string first, string second)
    {
        var gate = Gate();
        foreach (var address in Enumerable.Repeat(new[] { first, second }, PerAddressMax / 2).SelectMany(pair => pair))
        {
            gate.TryEnter(From(address))!.BeginRequest();
        }

        Assert.Null(gate.TryEnter(From(first)));
        Assert.Null(gate.TryEnter(From(second)));
        Assert.NotNull(gate.TryEnter(From("192.0.2.8")));
        Assert.NotNull(gate.TryEnter(From("2001:db8:0:1::1")));
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    [InlineData("10.1.2.3")]
    public void A_proxy_and_this_machine_have_no_limit_of_their_own(string address)
    {
        var gate = Gate("10.1.0.0/16");

        for (var i = 0; i < Max; i++)
        {
            gate.TryEnter(From(address))!.BeginRequest();
        }

        Assert.Null(gate.TryEnter(From(address)));
    }

    [Fact]
    public void A_connection_that_needs_more_memory_replaces_idle_ones()
    {
        var gate = Gate();
        var links = Enumerable.Range(1, Max).Select(host => From($"10.0.0.{host}")).ToList();
        var places = links.ConvertAll(gate.TryEnter);

        places[0]!.SetExtraBytes(2 * EachBytes);

        Assert.Equal([false, true, true, false], links.Take(4).Select(link => link.IsClosed));
        Assert.Equal((Max - 2, (long)Max * EachBytes), (gate.Count, gate.Bytes));
    }

    [Fact]
    public void One_address_cannot_take_the_memory_of_the_others()
    {
        var gate = Gate();
        var (first, second) = (From("192.0.2.7"), From("192.0.2.7"));
        var busy = gate.TryEnter(first)!;
        busy.SetExtraBytes(10 * EachBytes);
        busy.BeginRequest();

        gate.TryEnter(second)!.SetExtraBytes(1);

        Assert.Equal((false, true), (first.IsClosed, second.IsClosed));
        Assert.NotNull(gate.TryEnter(From("192.0.2.8")));
        busy.Dispose();
        Assert.Equal(EachBytes, gate.Bytes);
    }

    [Fact]
    public async Task A_body_that_is_skipped_after_its_request_does_not_count_as_a_head()
    {
        var gate = Gate();
        var pipe = new Pipe();
        var meter = new HeadMeter(new Ends(pipe.Reader, pipe.Writer), gate.TryEnter(From("192.0.2.7"))!);
        var body = new byte[16 * 1024];

        meter.BeginRequest(new DefaultHttpContext { Request = { ContentLength = body.Length } });
        meter.EndRequest();
        await PassAsync();
        var afterBody = gate.Bytes;
        await PassAsync();

        Assert.Equal(EachBytes, afterBody);
        Assert.Equal(EachBytes + ConnectionMemory.ExtraBytesOf(body.Length), gate.Bytes);

        async Task PassAsync()
        {
            await pipe.Writer.WriteAsync(body, TestContext.Current.CancellationToken);
            meter.AdvanceTo((await meter.ReadAsync(TestContext.Current.CancellationToken)).Buffer.End);
        }
    }

    [Fact]
    public void The_limit_of_descriptors_is_read_as_the_system_writes_it()
    {
        const string Line = "Max open files            1500                 65536                files     ";

        Assert.Equal(1_500, ProcessDescriptors.MaxIn(["Max cpu time   unlimited   unlimited   seconds", Line]));
        Assert.Equal(int.MaxValue, ProcessDescriptors.MaxIn(["Max open files   unlimited   unlimited   files"]));
        Assert.InRange(ProcessDescriptors.CountOpen(), 1, ProcessDescriptors.Max);
    }

    private static SeenLink From(string address) =>
        new() { RemoteEndPoint = new IPEndPoint(IPAddress.Parse(address), 50_000) };

    private ConnectionGate Gate(params string[] proxies)
    {
        var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var limits = new ConnectionLimits(Max, PerAddressMax, [.. proxies.Select(IPNetwork.Parse)])
        {
            EachBytes = EachBytes,
            BudgetBytes = Max * EachBytes,
        };
        return new ConnectionGate("test", limits, _clock, services.GetRequiredService<IMeterFactory>());
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class SeenLink : DefaultConnectionContext
    {
        public bool IsClosed { get; private set; }

        public override void Abort(ConnectionAbortedException abortReason) => IsClosed = true;
    }
}
