using System.Buffers;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Api.Connections;
using TimeMachine.Api.Http;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Connections;

/// <summary>Connections take their memory from the budget for bodies.</summary>
public sealed class ConnectionMemoryTests
{
    private const int Kib = 1024;
    private const int Mib = 1024 * Kib;
    private const string Probe = "GET /livez HTTP/1.1\r\nHost: a\r\n";

    [Fact]
    public void The_memory_limits_the_connections_unless_a_setting_does()
    {
        var byDescriptors = ConnectionLimits.Of(max: 0, descriptorPart: 4, partMax: 10_000).Max;

        var derived = new ApiOptions { BodiesMibMax = 64 }.ConnectionLimits;
        var set = new ApiOptions { BodiesMibMax = 64, ConnectionsMax = 8_000 }.ConnectionLimits;

        Assert.Equal(Math.Min(byDescriptors, 1_536), derived.Max);
        Assert.Equal(Math.Min(byDescriptors / 4, 1_152), derived.PerAddressMax);
        Assert.Equal((8_000, 2_000), (set.Max, set.PerAddressMax));
    }

    [Fact]
    public void Fewer_connections_fit_with_TLS()
    {
        var byDescriptors = ConnectionLimits.Of(max: 0, descriptorPart: 4, partMax: 10_000).Max;

        var limits = new ApiOptions { BodiesMibMax = 64, CertificateFile = "node.pem" }.ConnectionLimits;

        Assert.Equal((Math.Min(byDescriptors, 512), 96 * Kib), (limits.Max, limits.EachBytes));
    }

    [Fact]
    public async Task A_long_head_counts_from_its_arrival_until_a_short_one_replaces_it()
    {
        ApiMemory? memory = null;
        await using var host = await ApiHost.StartEmptyAsync(
            configure: (app, _) => memory = app.Services.GetRequiredService<ApiMemory>());
        const int WithStrings = ConnectionMemory.PlainBytes + (2 * 40 * Kib);
        var begun = $"{Probe}Cookie: {new string('a', 40 * Kib)}";

        using var socket = await RawClient.BeginAsync(host.Address, Encoding.ASCII.GetBytes(begun));
        for (var poll = new Poll(); memory!.BodyBytes < WithStrings;)
        {
            await poll.PauseAsync("The incomplete head is not counted.");
        }

        var first = await RawClient.SendAsync(socket, "\r\n\r\n"u8.ToArray());
        var afterLong = memory.BodyBytes;
        var second = await RawClient.SendAsync(socket, Encoding.ASCII.GetBytes(Probe + "\r\n"));

        Assert.Equal((200, 200), (first.Status, second.Status));
        Assert.InRange(afterLong, WithStrings, 3 * WithStrings);
        Assert.Equal(ConnectionMemory.PlainBytes, memory.BodyBytes);
    }

    [Fact]
    public async Task Bodies_get_only_the_memory_that_connections_leave()
    {
        BodyBudget? bodies = null;
        await using var host = await ApiHost.StartEmptyAsync(
            new ApiOptions { AllowAnonymous = true, BodiesMibMax = 64 },
            configure: (app, _) => bodies = app.Services.GetRequiredService<BodyBudget>());
        using var socket = await RawClient.BeginAsync(host.Address, Encoding.ASCII.GetBytes(Probe + "\r\n"));
        await socket.ReceiveAsync(new byte[1], SocketFlags.None, TestContext.Current.CancellationToken);

        while (bodies!.TryTake($"{bodies.TakenBytes}", Kib, isSmall: true))
        {
            Assert.InRange(bodies.TakenBytes, Kib, 64 * Mib);
        }

        Assert.Equal(64 * Mib, bodies.TakenBytes + ConnectionMemory.PlainBytes);
    }

    [Fact]
    public void Beside_a_thousand_workers_the_largest_batch_fits_and_databases_share_the_rest()
    {
        var bodies = new BodyBudget(64 * Mib, countConnectionBytes: static () => 1_000 * ConnectionMemory.PlainBytes);

        Assert.True(bodies.TryTake("shop", 32 * Mib, isSmall: true));
        bodies.Give("shop", 32 * Mib);
        Assert.True(bodies.TryTake("shop", 16 * Mib, isSmall: false));
        Assert.False(bodies.TryTake("shop", Mib, isSmall: false));
        Assert.True(bodies.TryTake("other", 8 * Mib, isSmall: false));
    }

    [Fact]
    public async Task A_client_that_sends_faster_than_it_is_served_fills_only_small_buffers()
    {
        using var pool = new MeasuredPool();
        await using var host = await ApiHost.StartAsync(
            addMore: services => services.AddSingleton<IMemoryPoolFactory<byte>>(pool));
        var padded = $"{Probe}Padding: {new string('a', 1_000)}\r\n\r\n";
        var requests = string.Concat(Enumerable.Repeat(padded, 200)) + Probe + "Connection: close\r\n\r\n";

        var responses = await RawClient.SendAllAsync(host.Address, Encoding.ASCII.GetBytes(requests));

        Assert.Equal(201, responses.AsSpan().Count("HTTP/1.1 200"));
        Assert.InRange(pool.PeakBytes, 1, ConnectionMemory.PlainBytes);
    }

    [Fact]
    public async Task A_head_may_be_longer_than_the_buffer()
    {
        await using var host = await ApiHost.StartAsync();

        var answer = await host.SendAsync("GET", "/livez", null, ("Padding", new string('a', 60_000)));

        Assert.Equal(200, answer.Status);
    }

    /// <summary>Gives Kestrel blocks of its usual size, and records the most that it has held.</summary>
    private sealed class MeasuredPool : MemoryPool<byte>, IMemoryPoolFactory<byte>
    {
        private readonly Lock _lock = new();
        private int _bytes;

        public int PeakBytes { get; private set; }

        public override int MaxBufferSize => 4 * Kib;

        public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
        {
            Add(MaxBufferSize);
            return new Block(this);
        }

        protected override void Dispose(bool disposing)
        {
            // The blocks are ordinary arrays.
        }

        private void Add(int bytes)
        {
            lock (_lock)
            {
                _bytes += bytes;
                PeakBytes = Math.Max(PeakBytes, _bytes);
            }
        }

        private sealed class Block(MeasuredPool pool) : IMemoryOwner<byte>
        {
            public Memory<byte> Memory { get; } = new byte[pool.MaxBufferSize];

            public void Dispose() => pool.Add(-Memory.Length);
        }
    }
}
