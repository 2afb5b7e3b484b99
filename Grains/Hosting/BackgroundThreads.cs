using System.Collections.Concurrent;

namespace TimeMachine.Grains.Hosting;

/// <summary>Threads that take work from one queue, in order; with several threads, work runs in parallel.</summary>
internal sealed class BackgroundThreads : IDisposable
{
    private readonly BlockingCollection<Action> _work = [];
    private readonly Action<Exception> _fail;
    private readonly List<Thread> _threads = [];

    /// <summary>Starts one or more threads. If work throws, its thread calls <c>fail</c> and ends.</summary>
    public BackgroundThreads(string name, int count, Action<Exception> fail)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        _fail = fail;
        for (var number = 0; number < count; number++)
        {
            var thread = new Thread(RunAll) { Name = $"{name} {number}", IsBackground = true };
            _threads.Add(thread);
            thread.Start();
        }
    }

    public int Count => _threads.Count;

    public void Run(Action work) => _work.Add(work);

    /// <summary>Waits until the queue is empty, then ends the threads.</summary>
    public void Dispose()
    {
        _work.CompleteAdding();
        _threads.ForEach(static thread => thread.Join());
        _work.Dispose();
    }

    private void RunAll()
    {
        try
        {
            foreach (var work in _work.GetConsumingEnumerable())
            {
                work();
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The failed work may have been a write or sync. The owner ends the process, so that nothing later counts
            // as durable.
            _fail(error);
        }
    }
}
