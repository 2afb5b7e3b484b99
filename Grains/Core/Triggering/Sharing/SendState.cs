namespace TimeMachine.Core.Triggering;

/// <summary>How a route may send on this node. In every state but <see cref="Open"/>, the route counts as held, and
/// sends only probes. <see cref="SendWindow.Next"/> has the transitions.</summary>
internal enum SendState
{
    /// <summary>The route sends as many jobs as its window allows.</summary>
    Open,

    /// <summary>One request was refused. Its job may be the cause, so the next job probes at once.</summary>
    Suspect,

    /// <summary>The recipient accepts nothing. The delay before a probe doubles with each failed one.</summary>
    Held,

    /// <summary>The recipient accepts one job per requested delay. So an accepted probe does not end the hold.
    /// </summary>
    Paced,
}
