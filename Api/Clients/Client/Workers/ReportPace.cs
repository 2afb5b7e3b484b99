namespace TimeMachine.Client;

/// <summary>Delays a worker's reports briefly to batch them, because each request causes disk syncs in the cluster. The
/// delay ends early if a report is urgent, or if the reports number half of the slots. The first report after an idle
/// period is not delayed. Thread-safe.</summary>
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

    /// <summary>Records that a waiting report is being sent.</summary>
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
