namespace TimeMachine.Client;

/// <summary>The reports that the cluster has not accepted yet. A slow report occupies a slot again. Otherwise the
/// worker could pull the job that it has just finished, once its lease has lapsed. Thread-safe.</summary>
internal sealed class OpenReports(WorkerParts worker)
{
    private static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<Task, TimeSpan> _sentAt = [];

    public async Task FollowAsync(Task report)
    {
        lock (_sentAt)
        {
            _sentAt[report] = worker.Now;
        }

        try
        {
            await report.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            lock (_sentAt)
            {
                _sentAt.Remove(report);
            }
        }
    }

    public List<Task> ListSlow()
    {
        var before = worker.Now - SlowAfter;
        lock (_sentAt)
        {
            return [.. _sentAt.Where(one => one.Value < before && !one.Key.IsCompleted).Select(static one => one.Key)];
        }
    }
}
