namespace TimeMachine.Core.Routing;

/// <summary>Distinguishes a database's burst of requests from lasting overload. A queue absorbs a burst. Under overload
/// it only delays every request, until the clients run out of connections. Not thread-safe.</summary>
/// <remarks>Source: Nichols and Jacobson, "Controlling Queue Delay", 2012.</remarks>
internal sealed class StandingQueues(IntakeOptions options)
{
    /// <summary>For each database, the first and the last time at which a request found a long queue.</summary>
    private readonly Dictionary<string, (MonoMs First, MonoMs Last)> _long = new(StringComparer.Ordinal);

    /// <summary>Notes the expected wait of a new request.</summary>
    /// <returns>Whether the queue is long, and has been for longer than a burst.</returns>
    public bool IsStanding(string database, long waitMs, MonoMs now)
    {
        var isKnown = _long.TryGetValue(database, out var seen) && !IsOver(seen.Last, now);
        if (waitMs > options.StandingWaitMsMax)
        {
            var first = isKnown ? seen.First : now;
            _long[database] = (first, now);
            return now - first >= options.BurstMsMax;
        }

        // A short queue ends a burst. It does not end an overload, because then the refusals have made it short.
        if (isKnown && seen.Last - seen.First < options.BurstMsMax)
        {
            _long.Remove(database);
        }

        return false;
    }

    /// <summary>Forgets the databases whose queues are short again.</summary>
    public void Expire(MonoMs now)
    {
        foreach (var (database, seen) in _long)
        {
            if (IsOver(seen.Last, now))
            {
                _long.Remove(database);
            }
        }
    }

    private bool IsOver(MonoMs last, MonoMs now) => now - last > options.OverloadEndMs;
}
