using System.Buffers;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Session;
using TimeMachine.Api;
using TimeMachine.Api.Access;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Silo.Links;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Links;

/// <summary>The gateway port, in memory: which clients are accepted, and which of their bytes reach Orleans.</summary>
public sealed class PortGuardTests
{
    private const byte Request = 1;
    private const byte Response = 2;
    private static readonly GrainId Own = GrainId.Create("sys.client", "aaaa");
    private static readonly GrainId Other = GrainId.Create("sys.client", "bbbb");
    private static readonly SerializerSessionPool Sessions = new ServiceCollection()
        .AddSerializer().BuildServiceProvider().GetRequiredService<SerializerSessionPool>();

    private readonly LoggedLines _log = new();
    private readonly TwoKeys _keys = new();
    private readonly ConnectedClients _clients = new();
    private (byte[] Bytes, string? Key)? _served;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("full")]
    [InlineData("limited")]
    public async Task A_client_with_an_accepted_key_is_served_and_then_forgotten(string key)
    {
        byte[] sent = [.. PreambleOf(Own), .. MessageOf(Own, Request), .. MessageOf(Own, Request)];

        await ConnectAsync(key, sent);

        Assert.Equal(sent, _served?.Bytes);
        Assert.Equal(key, _served?.Key);
        Assert.Null(_clients.FindKeyName(Own));
        Assert.Empty(_log.Lines);
    }

    [Theory]
    [InlineData(false, Request)]
    [InlineData(true, Response)]
    public async Task A_limited_key_sends_only_its_own_calls(bool isOwn, byte direction)
    {
        byte[] sent = [.. PreambleOf(Own), .. MessageOf(Own, Request), .. MessageOf(isOwn ? Own : Other, direction)];

        await Assert.ThrowsAsync<InvalidDataException>(() => ConnectAsync("limited", sent));
    }

    [Fact]
    public async Task A_limited_key_cannot_take_the_id_of_a_connected_client()
    {
        _clients.TryAdd(Own, ClientKey.Certificate);

        await ConnectAsync("limited", PreambleOf(Own));

        Assert.Null(_served);
        Assert.Contains("the same id", Assert.Single(_log.Lines), StringComparison.Ordinal);
        Assert.Equal("certificate", _clients.FindKeyName(Own));
    }

    [Fact]
    public async Task A_client_with_another_key_is_refused_and_told_why()
    {
        using var wire = new TestWire();

        var server = ServeAsync(wire.Near);
        var refusal = await Assert.ThrowsAsync<UnauthorizedAccessException>(
            () => ClientGreeting.SendAsync(wire.Far, "wrong", Cancellation));
        await wire.CutAsync();
        await server;

        Assert.Contains("does not accept the API key", refusal.Message, StringComparison.Ordinal);
        Assert.Null(_served);
        var line = Assert.Single(_log.Lines);
        Assert.Contains("is not known here", line, StringComparison.Ordinal);
        Assert.DoesNotContain("wrong", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_begins_as_Orleans_does_has_no_key_and_loses_no_byte_if_it_needs_none()
    {
        await ConnectAsync(key: null, PreambleOf(Own));
        var first = _served;
        _keys.NeedsKey = false;
        await ConnectAsync(key: null, PreambleOf(Own));

        Assert.Null(first);
        Assert.Contains("has no API key", Assert.Single(_log.Lines), StringComparison.Ordinal);
        Assert.Equal(PreambleOf(Own), _served?.Bytes);
    }

    [Fact]
    public async Task A_probe_that_sends_nothing_is_not_logged()
    {
        await ConnectAsync(key: null, []);

        Assert.Null(_served);
        Assert.Empty(_log.Lines);
    }

    private static byte[] PreambleOf(GrainId client)
    {
        using var session = Sessions.GetSession();
        var body = new ArrayBufferWriter<byte>();
        var writer = Writer.Create(body, session);
        writer.WriteStartObject(0, typeof(object), typeof(object));
        ByteCodec.WriteField(ref writer, 0, 1);
        session.CodecProvider.GetCodec<GrainId>().WriteField(ref writer, 1, typeof(GrainId), client);
        writer.WriteEndObject();
        writer.Commit();
        return [.. BitConverter.GetBytes(body.WrittenCount), .. body.WrittenSpan];
    }

    private static byte[] MessageOf(GrainId sender, byte direction)
    {
        using var session = Sessions.GetSession();
        var header = new ArrayBufferWriter<byte>();
        var writer = Writer.Create(header, session);
        writer.WriteUInt32((uint)direction << 16);
        writer.WriteInt64(7);
        IdSpanCodec.WriteRaw(ref writer, sender.Type.Value);
        IdSpanCodec.WriteRaw(ref writer, sender.Key);
        writer.Commit();
        return [.. BitConverter.GetBytes(header.WrittenCount), 2, 0, 0, 0, .. header.WrittenSpan, 8, 9];
    }

    private async Task ConnectAsync(string? key, byte[] bytes)
    {
        using var wire = new TestWire();
        var server = ServeAsync(wire.Near);
        await (key is null ? Task.CompletedTask : ClientGreeting.SendAsync(wire.Far, key, Cancellation));
        await wire.Far.Transport.Output.WriteAsync(bytes, Cancellation);
        await wire.CutAsync();
        await server;
    }

    private Task ServeAsync(ConnectionContext link)
    {
        var guard = new PortGuard(
            new NodeHandshake([1]),
            new IPEndPoint(0, 0),
            new ClientGate(() => _keys, _clients, Sessions),
            new RefusedLinks(_log, TimeProvider.System));
        return guard.FromClientAsync(link, async accepted =>
        {
            using var bytes = new MemoryStream();
            await accepted.Transport.Input.CopyToAsync(bytes, Cancellation);
            _served = (bytes.ToArray(), _clients.FindKeyName(Own));
        });
    }

    private sealed class TwoKeys : IClientKeys
    {
        public bool NeedsKey { get; set; } = true;

        public ValueTask<ClientKey> FindClientAsync(string? key) => ValueTask.FromResult(new ClientKey(key switch
        {
            "full" => new KeyMatch(AccessOutcome.Granted, Caller.Anybody with { Name = key }),
            "limited" => new KeyMatch(AccessOutcome.Granted, new Caller(key, Caller.ScopesOf(["read:shop"]))),
            null => NeedsKey ? new KeyMatch(AccessOutcome.NoKey, null) : new(AccessOutcome.Granted, Caller.Anybody),
            _ => new KeyMatch(AccessOutcome.UnknownKey, null),
        }));
    }
}
