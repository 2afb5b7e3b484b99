using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.Features;

namespace TimeMachine.Api.Connections;

/// <summary>The input of an HTTP connection. It counts the memory of long request heads while they arrive, because a
/// client may never end one.</summary>
/// <remarks>Kestrel keeps the strings of a head until the next one is complete, so an idle connection still counts
/// them.</remarks>
internal sealed class HeadMeter(IDuplexPipe transport, InboundConnection connection) : PipeReader, IDuplexPipe
{
    private ReadOnlySequence<byte> _buffer;
    private long _lastHeadBytes;

    /// <summary>The consumed bytes of the next head. It is negative while a body has unread bytes.</summary>
    private long _nextHeadBytes;
    private bool _hasRequest;

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    public void BeginRequest(HttpContext http)
    {
        // With TLS, the consumed bytes may include the handshake, and the beginning of the body.
        _lastHeadBytes = _nextHeadBytes > ConnectionMemory.SmallHeadBytesMax ? HeadBytesOf(http) : _nextHeadBytes;
        _nextHeadBytes = Math.Max(0, _nextHeadBytes - _lastHeadBytes) - (http.Request.ContentLength ?? 0);
        _hasRequest = true;
        Count(_lastHeadBytes);
    }

    /// <summary>Kestrel then reads the rest of the body, if the request was refused.</summary>
    public void EndRequest()
    {
        _nextHeadBytes = Math.Min(_nextHeadBytes, 0);
        _hasRequest = false;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var result = await transport.Input.ReadAsync(cancellationToken);
        _buffer = result.Buffer;
        return result;
    }

    public override bool TryRead(out ReadResult result)
    {
        var hasRead = transport.Input.TryRead(out result);
        _buffer = result.Buffer;
        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        var heldBytes = _nextHeadBytes + _buffer.Slice(0, examined).Length;
        _nextHeadBytes += _buffer.Slice(0, consumed).Length;
        transport.Input.AdvanceTo(consumed, examined);
        if (!_hasRequest)
        {
            Count(Math.Max(_lastHeadBytes, heldBytes));
        }
    }

    public override void CancelPendingRead() => transport.Input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => transport.Input.Complete(exception);

    private void Count(long headBytes) => connection.SetExtraBytes(ConnectionMemory.ExtraBytesOf(headBytes));

    private static long HeadBytesOf(HttpContext http)
    {
        long bytes = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Length;
        foreach (var (name, values) in http.Request.Headers)
        {
            foreach (var value in values)
            {
                bytes += name.Length + (value?.Length ?? 0);
            }
        }

        return bytes;
    }
}
