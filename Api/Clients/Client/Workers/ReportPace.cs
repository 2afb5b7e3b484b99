namespace TimeMachine.Client;

/// <summary>Lets a worker's reports gather, because each request costs the cluster syncs. They wait until one is
/// urgent, or until there is one for every second slot. A report after a quiet time does not wait. Thread-safe.
/// </summary>
internal sealed class ReportPace(TimeProvider time, int slots)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private readonly Lock _gate = new();
    private TaskCompletionSource? _hurry;
    private Task _turn = Task.CompletedTask;
    private long? _sentAt;
    private int _waitingCount;
    private int _urgentCount;

    private bool MayWait => _urgentCount == 0 && 2 * _waitingCount < slots;

    /// <summary>Completes when the waiting reports should be sent.</summary>
    public Task WaitAsync()
    {
        lock (_gate)
        {
            if (_turn.IsCompleted && _sentAt is { } last && Interval - time.GetElapsedTime(last) is { Ticks: > 0 } left
                && MayWait)
            {
                _hurry = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _turn = WaitForTurnAsync(_hurry.Task, left);
            }

            return _turn;
        }
    }

    public void Add(bool isUrgent)
    {
        lock (_gate)
        {
            _waitingCount++;
            _urgentCount += isUrgent ? 1 : 0;
            if (!MayWait)
            {
                _hurry?.TrySetResult();
            }
        }
    }

    /// <summary>Notes that a request takes a report.</summary>
    public void Remove(bool isUrgent)
    {
        lock (_gate)
        {
            _waitingCount--;
            _urgentCount -= isUrgent ? 1 : 0;
            _sentAt = time.GetTimestamp();
        }
    }

    private async Task WaitForTurnAsync(Task hurry, TimeSpan left) =>
        await hurry.WaitAsync(left, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
