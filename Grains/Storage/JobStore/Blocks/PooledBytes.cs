using System.Buffers;

namespace TimeMachine.Storage.JobStore;

/// <summary>A buffer that grows on demand, and returns to a pool.</summary>
internal sealed class PooledBytes : IDisposable
{
    /// <summary>The shared pool keeps an array of each size for each thread, so it gets only the small ones.</summary>
    private const int SharedBytesMax = 16 * 1_024;

    private static readonly ArrayPool<byte> Large = ArrayPool<byte>.Create(512 * 1_024, maxArraysPerBucket: 8);
    private byte[] _array = [];

    public int Length { get; private set; }

    public Memory<byte> Memory => _array.AsMemory(0, Length);

    public Span<byte> Span => _array.AsSpan(0, Length);

    /// <summary>Sets the length. The content is undefined afterwards.</summary>
    public Span<byte> Resize(int length)
    {
        if (length > _array.Length)
        {
            Dispose();
            _array = PoolOf(length).Rent(length);
        }

        Length = length;
        return Span;
    }

    /// <summary>Empties the buffer. It can be used again.</summary>
    public void Dispose()
    {
        if (_array.Length > 0)
        {
            PoolOf(_array.Length).Return(_array);
        }

        _array = [];
        Length = 0;
    }

    private static ArrayPool<byte> PoolOf(int length) => length <= SharedBytesMax ? ArrayPool<byte>.Shared : Large;
}
