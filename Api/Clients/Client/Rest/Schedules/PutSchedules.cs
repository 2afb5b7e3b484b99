namespace TimeMachine.Client;

/// <summary>The schedules that the application's own calls have put. If <c>RepeatAsync</c> has replaced a declaration,
/// the removal of that declaration must not delete the schedule. Thread-safe.</summary>
internal sealed class PutSchedules
{
    /// <summary>Schedules beyond this limit are not tracked. These calls usually come at the start.</summary>
    private const int CountMax = 1_000;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _paths = [];
    private (HashSet<string> Spared, Task End)? _removal;

    /// <summary>Notes a put, and waits for a removal that does not know of it. An equal put keeps the version, so a
    /// deletion that it has overtaken would still succeed.</summary>
    public Task NoteAsync(RestRequest request, CancellationToken token)
    {
        if (!request.NeedsRoute || !request.Path.StartsWith("/schedule/", StringComparison.Ordinal))
        {
            return Task.CompletedTask;
        }

        lock (_gate)
        {
            if (_paths.Count < CountMax)
            {
                _paths.Add(request.Path);
            }

            return _removal is var (spared, end) && _paths.Contains(request.Path) && !spared.Contains(request.Path)
                ? end.WaitAsync(token)
                : Task.CompletedTask;
        }
    }

    /// <summary>Runs a request that may delete schedules. It gets the paths to spare. Only one may run at a time.
    /// </summary>
    /// <param name="remove">The request.</param>
    /// <param name="holdsPuts">False if no schedule is waiting for its removal, so that a put need not wait.</param>
    public async Task<T> RemoveOthersAsync<T>(Func<IEnumerable<string>, Task<T>> remove, bool holdsPuts)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        HashSet<string> spared;
        lock (_gate)
        {
            spared = [.. _paths];
            _removal = holdsPuts ? (spared, end.Task) : null;
        }

        try
        {
            return await remove(spared).ConfigureAwait(false);
        }
        finally
        {
            end.SetResult();
        }
    }
}
