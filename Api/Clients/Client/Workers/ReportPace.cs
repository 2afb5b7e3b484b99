namespace TimeMachine.Client;

/// <summary>Lets a worker's reports gather while it has slots to spare, because each request costs the cluster syncs. A
/// report after a quiet time does not wait. Thread-safe.</summary>
internal sealed class ReportPace(TimeProvider time, Func<bool> hasSpareSlots)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private readonly Lock _gate = new();
    private TaskCompletionSource? _hurry;
    private Task _turn = Task.CompletedTask;
    private long? _sentAt;

    /// <summary>Completes when the waiting reports should be sent.</summary>
    public Task WaitAsync()
    {
        lock (_gate)
        {
            if (_turn.IsCompleted && _sentAt is { } last && Interval - time.GetElapsedTime(last) is { Ticks: > 0 } left
                && hasSpareSlots())
            {
                _hurry = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _turn = WaitForTurnAsync(_hurry.Task, left);
            }

            return _turn;
        }
    }

    public void OnSent()
    {
        lock (_gate)
        {
            _sentAt = time.GetTimestamp();
        }
    }

    /// <summary>Ends the wait if the worker now needs the slots.</summary>
    public void OnSlotsTaken()
    {
        lock (_gate)
        {
            if (!hasSpareSlots())
            {
                _hurry?.TrySetResult();
            }
        }
    }

    private async Task WaitForTurnAsync(Task hurry, TimeSpan left) =>
        await hurry.WaitAsync(left, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
