namespace TimeMachine.Client;

public sealed partial class TimeMachineClient
{
    /// <summary>Returns a worker for a pull route. It needs the scope <c>work</c>. In a host, prefer
    /// <see cref="TimeMachineBuilder.AddWorker(string, int)"/>.</summary>
    /// <exception cref="ArgumentException">A setting is invalid.</exception>
    public JobWorker Worker(string route, WorkerOptions? options = null, string? database = null)
    {
        options ??= new WorkerOptions();
        var path = RestPath.Of("route", database ?? Database, route);
        var calls = new WorkerCalls(_connection, path, options.Version, _connection.Nodes.Staying());
        return new JobWorker(route, options, calls, _connection.Time, new WorkerShare());
    }
}
