namespace TimeMachine.Client;

/// <summary>Raises the minimum of the thread pool by the most jobs that a worker has had at once. Otherwise handlers
/// that block could occupy all threads, and no lease would be extended.</summary>
/// <remarks>Below its minimum, the pool creates a thread whenever work waits. So unused slots reserve none.</remarks>
internal sealed class ReservedThreads : IDisposable
{
    /// <summary>A worker with more slots must have handlers that do not block.</summary>
    private const int ThreadsMax = 256;

    private static readonly Lock Gate = new();
    private int _count;

    public void RaiseTo(int jobCount)
    {
        var count = Math.Min(jobCount, ThreadsMax);
        if (count > _count && TryAdd(count - _count))
        {
            _count = count;
        }
    }

    public void Dispose() => TryAdd(-_count);

    /// <returns>False if the application's own configuration of the pool does not allow it.</returns>
    private static bool TryAdd(int count)
    {
        lock (Gate)
        {
            ThreadPool.GetMinThreads(out var workerCount, out var portCount);
            return ThreadPool.SetMinThreads(workerCount + count, portCount);
        }
    }
}
