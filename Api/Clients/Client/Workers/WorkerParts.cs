namespace TimeMachine.Client;

/// <summary>The settings and services that all parts of one worker share.</summary>
internal sealed class WorkerParts(
    string route, WorkerOptions options, WorkerCalls calls, TimeProvider time, WorkerLog log)
{
    private readonly long _createdAt = time.GetTimestamp();

    public string Route => route;

    public WorkerOptions Options => options;

    public WorkerCalls Calls => calls;

    public TimeProvider Time => time;

    /// <summary>The time since the worker was created.</summary>
    public TimeSpan Now => time.GetElapsedTime(_createdAt);

    public WorkerLog Log { get; } = log;

    public WorkerMeter Meter { get; } = new(route, options.Meters, log);

    public WorkerHealth Health { get; } = new(route, time);
}
