namespace TimeMachine.Client;

/// <summary>The schedules that the application's own calls have put. If <c>RepeatAsync</c> has replaced a declaration,
/// the removal of that declaration must not delete the schedule. Thread-safe.</summary>
internal sealed class PutSchedules
{
    /// <summary>Further ones are not noted. Such a call usually comes with the start.</summary>
    private const int CountMax = 1_000;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _paths = [];

    public void Note(RestRequest request)
    {
        // The requests of declarations do not wait for routes.
        if (request.NeedsRoute && request.Path.StartsWith("/schedule/", StringComparison.Ordinal))
        {
            lock (_gate)
            {
                if (_paths.Count < CountMax)
                {
                    _paths.Add(request.Path);
                }
            }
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
