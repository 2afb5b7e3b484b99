namespace TimeMachine.Client;

/// <summary>The schedules that the application's own calls have put. If <c>RepeatAsync</c> has replaced a declaration,
/// the removal of that declaration must not delete the schedule. Thread-safe.</summary>
internal sealed class PutSchedules
{
    /// <summary>Schedules beyond this limit are not tracked. These calls usually come at the start.</summary>
    private const int CountMax = 1_000;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _paths = [];
    private (string Path, Task End)? _deletion;

    /// <summary>Notes a put, and waits if that schedule is being deleted. An equal put keeps the version, so a deletion
    /// that it has overtaken would still succeed.</summary>
    public Task NoteAsync(RestRequest request, CancellationToken token)
    {
        // The requests of declarations do not wait for routes.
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

            return _deletion is var (path, end) && path == request.Path ? end.WaitAsync(token) : Task.CompletedTask;
        }
    }

    /// <summary>Runs a deletion unless a call has put the schedule. Only one may run at a time.</summary>
    /// <returns>Whether it has run.</returns>
    public async Task<bool> TryDeleteAsync(string path, Func<Task> delete)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_paths.Contains(path))
            {
                return false;
            }

            _deletion = (path, end.Task);
        }

        try
        {
            await delete().ConfigureAwait(false);
            return true;
        }
        finally
        {
            end.SetResult();
        }
    }

    public bool Has(string path)
    {
        lock (_gate)
        {
            return _paths.Contains(path);
        }
    }
}
