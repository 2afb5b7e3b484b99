using System.Collections.Concurrent;

namespace TimeMachine.Client;

/// <summary>The workers and the webhooks for which a stop waits. It is thread-safe.</summary>
internal sealed class RunningJobs
{
    private readonly ConcurrentQueue<WorkerService> _workers = new();
    private readonly ConcurrentDictionary<Task, bool> _webhooks = new();

    public void Add(WorkerService worker) => _workers.Enqueue(worker);

    public async Task TrackAsync(Func<Task> handleWebhook)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _webhooks[end.Task] = true;
        try
        {
            await handleWebhook().ConfigureAwait(false);
        }
        finally
        {
            _webhooks.TryRemove(end.Task, out _);
            end.SetResult();
        }
    }

    /// <summary>Stops all workers together, and waits for the webhooks that are running now. The web server's own stop
    /// waits for later ones.</summary>
    public Task EndAsync(CancellationToken hurry) => Task.WhenAll(
        _workers.Select(worker => worker.StopAsync(hurry)).Append(Task.WhenAll(_webhooks.Keys).WaitAsync(hurry)));
}
