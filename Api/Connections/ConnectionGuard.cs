using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace TimeMachine.Api.Connections;

/// <summary>Connection middleware that applies a <see cref="ConnectionGate"/>.</summary>
public static class ConnectionGuard
{
    /// <summary>How long an Orleans connection may stay open before its first byte.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(10);

    /// <summary>Admits connections through a gate. Each counts as idle until a request begins.</summary>
    public static void UseGate(this IConnectionBuilder pipe, ConnectionGate gate)
    {
        ArgumentNullException.ThrowIfNull(pipe);
        ArgumentNullException.ThrowIfNull(gate);
        pipe.Use(next => link =>
            gate.TryEnter(link) is { } place ? ServeAsync(place, next, link) : Task.CompletedTask);
    }

    /// <summary>For HTTP ports, after the gate: counts the memory of long request heads.</summary>
    internal static void UseHeadMeter(this IConnectionBuilder pipe) => pipe.Use(next => link =>
    {
        var meter = new HeadMeter(link.Transport, link.Features.GetRequiredFeature<InboundConnection>());
        link.Features.Set(meter);
        link.Transport = meter;
        return next(link);
    });

    /// <summary>For Orleans ports, after TLS if there is any: a connection is idle until its first byte, and is closed
    /// if that byte is late.</summary>
    public static void UseFirstByte(this IConnectionBuilder pipe)
    {
        ArgumentNullException.ThrowIfNull(pipe);
        pipe.Use(next => async link =>
        {
            if (await HasSpokenAsync(link))
            {
                link.Features.Get<InboundConnection>()?.BeginRequest();
                await next(link);
            }
        });
    }

    private static async Task ServeAsync(InboundConnection place, ConnectionDelegate next, ConnectionContext link)
    {
        using (place)
        {
            link.Features.Set(place);
            await next(link);
        }
    }

    private static async Task<bool> HasSpokenAsync(ConnectionContext link)
    {
        using var limit = new CancellationTokenSource(SilenceMax);
        try
        {
            var read = await link.Transport.Input.ReadAsync(limit.Token);
            link.Transport.Input.AdvanceTo(read.Buffer.Start);
            return read.Buffer.Length > 0;
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            // The connection timed out, was replaced, or was closed by the peer.
            link.Abort(new ConnectionAbortedException("No byte came.", error));
            return false;
        }
    }
}
