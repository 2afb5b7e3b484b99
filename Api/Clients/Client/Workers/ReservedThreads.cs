namespace TimeMachine.Client;

/// <summary>Raises the minimum of the thread pool by a worker's slots. Otherwise handlers that block could occupy all
/// threads, and no lease would be extended. The pool still creates a thread only when work waits for one.</summary>
internal sealed class ReservedThreads : IDisposable
{
    /// <summary>A worker with more slots must have handlers that do not block.</summary>
    private const int ThreadsMax = 256;

    private static readonly Lock Gate = new();
    private readonly int _count;

    public ReservedThreads(int slots) => _count = TryAdd(Math.Min(slots, ThreadsMax)) ? Math.Min(slots, ThreadsMax) : 0;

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
