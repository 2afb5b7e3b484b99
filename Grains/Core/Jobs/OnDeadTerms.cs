namespace TimeMachine.Core.Jobs;

/// <summary>The data for a <see cref="Notification"/>. A claim carries it if its route has <c>on_dead</c>, so the
/// outcome does not depend on the route table of the node that proposes it.</summary>
/// <param name="Route">The route that gets the notification.</param>
/// <param name="VNodeCount">The cluster's number of vnodes, to find an id in the job's vnode.</param>
public sealed record OnDeadTerms(RouteKey Route, int VNodeCount);
