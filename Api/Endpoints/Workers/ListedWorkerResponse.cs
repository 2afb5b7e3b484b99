namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>All workers that have one name. By default, these are the workers of one process.</summary>
internal sealed class ListedWorkerResponse(ListedWorker worker)
{
    /// <summary>The first 128 bytes of the name, as in the attempts of a job.</summary>
    /// <example>web-1-4711</example>
    public string Name => worker.Name;

    /// <summary>The version of its application. Absent if its last call had none.</summary>
    /// <example>2.4.1</example>
    public string? Version => worker.Version;

    /// <summary>The first 128 characters of its <c>User-Agent</c>. Absent if its last call had none.</summary>
    /// <example>time-machine-client-dotnet/0.4.0</example>
    public string? Client => worker.Client;

    /// <summary>True if it has called in the last 30 s.</summary>
    public bool Connected => worker.IsConnected;

    /// <summary>True if it has had no room for a job of one of its routes for 5 s. Otherwise absent.</summary>
    public bool? Busy => worker.Routes.Any(static route => route.IsBusy) ? true : null;

    /// <summary>When it last began a pull or an extend, in milliseconds since 1970. Absent if no node remembers that.
    /// </summary>
    public long? LastContactAt => worker.LastContactMs;

    /// <summary>The jobs whose leases it has extended, and still holds.</summary>
    public int Running => worker.Routes.Sum(static route => route.RunningCount);

    /// <summary>Its routes, by id.</summary>
    public IEnumerable<WorkerRouteResponse> Routes => worker.Routes.Select(
        static route => new WorkerRouteResponse(route.Id, route.RunningCount, route.IsBusy ? true : null));
}

/// <summary>A route of a worker.</summary>
/// <param name="Id" example="reports">The id of the route.</param>
/// <param name="Running">The worker's running jobs on this route.</param>
/// <param name="Busy">True if it has had no room for a job of this route for 5 s. Otherwise absent.</param>
internal sealed record WorkerRouteResponse(string Id, int Running, bool? Busy);
