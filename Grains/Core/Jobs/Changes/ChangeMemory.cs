namespace TimeMachine.Core.Jobs.Changes;

/// <summary>The memory for the recent changes of all replicas of a node. It drops the oldest chunks after six
/// minutes, or earlier when they use more than <paramref name="bytesMax"/>.</summary>
public sealed class ChangeMemory(long bytesMax)
{
    /// <summary>A chunk takes changes for this time, in ms. So each change is kept for more than five minutes.
    /// </summary>
    internal const int ChunkOpenMs = 30_000;

    private const int ChunkKeptMs = 360_000;
    private readonly Queue<ChangeChunk> _chunks = new();

    /// <summary>The capacity of all chunks, in bytes.</summary>
    public long UsedBytes { get; private set; }

    /// <summary>Drops the chunks that are too old or exceed the limit.</summary>
    public void Trim(MonoMs now)
    {
        while (_chunks.TryPeek(out var oldest) && (UsedBytes > bytesMax || now - oldest.Begun >= ChunkKeptMs))
        {
            _chunks.Dequeue();
            UsedBytes -= oldest.CapacityBytes;
            oldest.Owner.Drop(oldest);
        }
    }

    internal void Add(ChangeChunk chunk)
    {
        _chunks.Enqueue(chunk);
        UsedBytes += chunk.CapacityBytes;
    }
}
