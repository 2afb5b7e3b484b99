using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace TimeMachine.Api.Tls;

/// <summary>Detects a connection that ends before the peer has sent anything. This is how a client sees a refusal: with
/// TLS 1.3 its own handshake has already ended, and without TLS there is none.</summary>
internal sealed class SilentCloseDetector : PipeReader
{
    private readonly PipeReader _input;
    private bool _hasHeard;

    private SilentCloseDetector(PipeReader input) => _input = input;

    /// <summary>Runs a connection, and calls <paramref name="onSilence"/> if it ends without any input.</summary>
    public static async Task WatchAsync(ConnectionContext link, ConnectionDelegate next, Action onSilence)
    {
        var pipes = link.Transport;
        var input = new SilentCloseDetector(pipes.Input);
        try
        {
            link.Transport = new Pipes(input, pipes.Output);
            await next(link);
        }
        finally
        {
            link.Transport = pipes;
            if (!input._hasHeard)
            {
                onSilence();
            }
        }
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        _hasHeard ? _input.ReadAsync(cancellationToken) : ListenAsync(cancellationToken);

    public override bool TryRead(out ReadResult result)
    {
        var hasRead = _input.TryRead(out result);
        _hasHeard |= hasRead && !result.Buffer.IsEmpty;
        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => _input.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) =>
        _input.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => _input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => _input.Complete(exception);

    public override ValueTask CompleteAsync(Exception? exception = null) => _input.CompleteAsync(exception);

    private async ValueTask<ReadResult> ListenAsync(CancellationToken cancellationToken)
    {
        var result = await _input.ReadAsync(cancellationToken);
        _hasHeard |= !result.Buffer.IsEmpty;
        return result;
    }
}
