using System.Buffers;
using System.IO.Pipelines;

namespace TimeMachine.Api.Http;

/// <summary>Bytes in a list of buffers, which grows without copying.</summary>
internal sealed class ChunkBuffer : IBufferWriter<byte>
{
    public const int ChunkBytes = BodyBuffers.SharedBytesMax;

    private readonly List<ArraySegment<byte>> _chunks = [];

    public long Length { get; private set; }

    /// <summary>The size of the buffers, including their unused ends.</summary>
    public long CapacityBytes { get; private set; }

    public void Advance(int count)
    {
        var last = _chunks[^1];
        _chunks[^1] = new ArraySegment<byte>(last.Array!, 0, last.Count + count);
        Length += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_chunks.Count == 0 || _chunks[^1].Array!.Length - _chunks[^1].Count < Math.Max(1, sizeHint))
        {
            var buffer = BodyBuffers.Rent(Math.Max(ChunkBytes, sizeHint));
            _chunks.Add(new ArraySegment<byte>(buffer, 0, 0));
            CapacityBytes += buffer.Length;
        }

        return _chunks[^1].Array.AsMemory(_chunks[^1].Count);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Writes all bytes without a flush.</summary>
    public void CopyTo(PipeWriter writer)
    {
        foreach (var chunk in _chunks)
        {
            writer.Write(chunk.AsSpan());
        }
    }

    /// <summary>Flushes the bytes piece by piece, so that the server never holds a copy of all.</summary>
    public async Task SendAsync(PipeWriter writer)
    {
        foreach (var chunk in _chunks)
        {
            for (var start = 0; start < chunk.Count; start += ChunkBytes)
            {
                await writer.WriteAsync(chunk.AsMemory(start, Math.Min(ChunkBytes, chunk.Count - start)));
            }
        }
    }

    /// <summary>Returns the buffers to their pool.</summary>
    public void Clear()
    {
        _chunks.ForEach(static chunk => BodyBuffers.Return(chunk.Array!));
        _chunks.Clear();
        Length = 0;
        CapacityBytes = 0;
    }
}
