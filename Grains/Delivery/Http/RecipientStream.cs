using System.Net.Sockets;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>The stream to and from a recipient. It detects whether the first received byte starts a TLS record, because
/// a wrong scheme or port is the most frequent mistake in a URL.</summary>
internal sealed class RecipientStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private const byte FirstRecordType = 20;
    private const byte LastRecordType = 23;
    private bool _hasRead;

    public bool SpeaksTls { get; private set; }

    /// <remarks>The node's thread may begin a read, but the thread pool completes it even if bytes are waiting. So a
    /// recipient that sends continuously cannot keep the node's thread busy.</remarks>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var read = _hasRead || buffer.IsEmpty
            ? base.ReadAsync(buffer, cancellationToken)
            : ReadFirstAsync(buffer, cancellationToken);
        return read.IsCompleted && !Thread.CurrentThread.IsThreadPoolThread ? CompleteOnPoolAsync(read) : read;
    }

    /// <summary>Restarts the detection after the proxy's response; the next byte comes from the recipient.</summary>
    public void Restart() => _hasRead = false;

    private static async ValueTask<int> CompleteOnPoolAsync(ValueTask<int> read) =>
        await read.AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    private async ValueTask<int> ReadFirstAsync(Memory<byte> buffer, CancellationToken token)
    {
        var read = await base.ReadAsync(buffer, token).ConfigureAwait(false);
        _hasRead = true;
        SpeaksTls = read > 0 && buffer.Span[0] is >= FirstRecordType and <= LastRecordType;
        return read;
    }
}
