namespace TimeMachine.Client;

/// <summary>The settings and services that all parts of one worker share.</summary>
internal sealed class WorkerParts
{
    private readonly long _createdAt;

    public WorkerParts(string route, WorkerOptions options, WorkerCalls calls, TimeProvider time, WorkerShare share)
    {
        _createdAt = time.GetTimestamp();
        Route = route;
        Options = options;
        Calls = calls;
        Time = time;
        Share = share;
        Log = new WorkerLog(route, options);
        Meter = new WorkerMeter(route, options.Meters, Log);
        Health = new WorkerHealth(route, time, share.Outages);
    }

    public string Route { get; }

    public WorkerOptions Options { get; }

    public WorkerCalls Calls { get; }

    public TimeProvider Time { get; }

    /// <summary>The time since the worker was created.</summary>
    public TimeSpan Now => Time.GetElapsedTime(_createdAt);

    public WorkerShare Share { get; }

    /// <summary>Null unless the worker's jobs belong to an exclusive group. It is set before the worker runs.</summary>
    public ExclusiveWorker? Exclusive { get; set; }

    public WorkerLog Log { get; }

    public WorkerMeter Meter { get; }

    public WorkerHealth Health { get; }

    /// <summary>Returns a tracker for a kind of request, whose failures the other workers may share.</summary>
    public RepeatedFailure NewFailure() => new(Time, Share.Outages);
}
