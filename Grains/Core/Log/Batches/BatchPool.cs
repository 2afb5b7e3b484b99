namespace TimeMachine.Core.Log;

/// <summary>Keeps synced batches for reuse. After a slow sync, there can be many with large buffers.</summary>
internal sealed class BatchPool
{
    private const int BytesMax = 8 << 20;
    private readonly Stack<LogBatch> _batches = new();
    private long _bytes;

    public LogBatch Take()
    {
        if (!_batches.TryPop(out var batch))
        {
            return new LogBatch();
        }

        _bytes -= batch.Bytes.Length;
        return batch;
    }

    public void Return(LogBatch batch)
    {
        batch.Clear();
        if (_bytes + batch.Bytes.Length <= BytesMax)
        {
            _bytes += batch.Bytes.Length;
            _batches.Push(batch);
        }
    }
}
