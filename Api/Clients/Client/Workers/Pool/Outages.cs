namespace TimeMachine.Client;

/// <summary>Lets the workers that write to one log report a common failure, and its end, only once. Thread-safe.
/// </summary>
internal sealed class Outages(TimeProvider time)
{
    private readonly Dictionary<OutageCause, long> _loggedAt = [];

    /// <summary>Returns the cause of an error if it concerns all workers alike; otherwise null.</summary>
    public static OutageCause? CauseOf(RequestError error) => error switch
    {
        { Code: RequestError.RouteNotFound } => OutageCause.MissingRoutes,
        { Code: RequestError.InvalidRequest } => null,
        { RefusesWorker: true } => OutageCause.RefusedKey,
        { IsTransient: true } or { Status: >= 500 } => OutageCause.Unavailable,
        _ => null,
    };

    /// <returns>Whether to log this failure.</returns>
    public bool Note(OutageCause cause)
    {
        lock (_loggedAt)
        {
            if (_loggedAt.TryGetValue(cause, out var at) && time.GetElapsedTime(at) < RepeatedFailure.LogEvery)
            {
                return false;
            }

            _loggedAt[cause] = time.GetTimestamp();
            return true;
        }
    }

    /// <returns>Whether to log this recovery.</returns>
    public bool End(OutageCause cause)
    {
        lock (_loggedAt)
        {
            return _loggedAt.Remove(cause);
        }
    }
}

internal enum OutageCause
{
    Unavailable,
    RefusedKey,
    MissingRoutes,
}
