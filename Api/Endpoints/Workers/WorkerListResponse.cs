namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The workers of a database.</summary>
internal sealed class WorkerListResponse(WorkerList list)
{
    /// <summary>When the list was made, in milliseconds since 1970.</summary>
    public long Now => list.NowMs;

    /// <summary>False if connected workers may be missing, or the numbers of running jobs may be wrong: a node did not
    /// respond, a vnode is changing its leader, or there are too many workers.</summary>
    public bool Complete => list.IsComplete;

    /// <summary>Those that are connected or run jobs come first, by name. The others follow, newest first.</summary>
    [MaxLength(WorkerList.WorkersMax)]
    public IEnumerable<ListedWorkerResponse> Workers =>
        list.Workers.Select(static one => new ListedWorkerResponse(one));
}
