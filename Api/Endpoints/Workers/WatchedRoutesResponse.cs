namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>The result of a watch.</summary>
internal sealed class WatchedRoutesResponse(WatchReply reply)
{
    /// <summary>The routes to pull now. Another worker may get their jobs first. A route that sends webhooks is listed
    /// too, so that its pull reports the mistake.</summary>
    [MaxLength(WatchSpec.RoutesMax)]
    public IEnumerable<string> Ready => reply.Ready;

    /// <summary>The routes that did not exist when the watch began. If none exists, the watch does not wait.</summary>
    [MaxLength(WatchSpec.RoutesMax)]
    public IEnumerable<string> Missing => reply.Missing;
}
