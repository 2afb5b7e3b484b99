using System.IO.Pipelines;

namespace TimeMachine.Api.Tls;

/// <summary>Adapts the pipes of a connection to a stream.</summary>
internal sealed class DuplexPipeStream(IDuplexPipe pipes) : Stream
{
    // Orleans ends a connection by cancelling the pending read, once. If that was a zero-byte read, TLS would read
    // again and wait forever.
    private bool _isCanceled;

    public bool HasRead { get; private set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!_isCanceled)
        {
            var read = await pipes.Input.ReadAsync(cancellationToken);
            _isCanceled = read.IsCanceled;
            HasRead |= !read.Buffer.IsEmpty;
            if (buffer.IsEmpty)
            {
                // TLS uses zero-byte reads to wait for data. Marking the data as examined would wait for more.
                pipes.Input.AdvanceTo(read.Buffer.Start);
                return 0;
            }

            var count = (int)Math.Min(buffer.Length, read.Buffer.Length);
            if (count > 0)
            {
                var taken = read.Buffer.Slice(0, count);
                CopyTo(taken, buffer.Span);
                pipes.Input.AdvanceTo(taken.End);
                return count;
            }

            pipes.Input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (read.IsCompleted)
            {
                return 0;
            }
        }

        return 0;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        await pipes.Output.WriteAsync(buffer, cancellationToken);

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async Task FlushAsync(CancellationToken cancellationToken) =>
        await pipes.Output.FlushAsync(cancellationToken);

    public override void Flush() => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private static void CopyTo(System.Buffers.ReadOnlySequence<byte> from, Span<byte> to)
    {
        foreach (var part in from)
        {
            part.Span.CopyTo(to);
            to = to[part.Length..];
        }
    }
}
