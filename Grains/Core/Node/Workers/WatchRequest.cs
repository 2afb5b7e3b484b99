using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>A worker's request to learn which routes of one database have due jobs. It claims no job.</summary>
public sealed record WatchRequest(List<RouteKey> Routes, int WaitMs);

/// <summary>The body of a watch's result.</summary>
/// <param name="Ready">The routes for which a poll would get jobs, or would be refused because they send webhooks.
/// </param>
/// <param name="Missing">The routes that did not exist when the watch began.</param>
public sealed record WatchedRoutes(IReadOnlyList<RouteKey> Ready, IReadOnlyList<RouteKey> Missing) : IAnswerBody
{
    void IAnswerBody.Write(ByteWriter writer) => throw new NotSupportedException("A watch stays on its node.");
}
