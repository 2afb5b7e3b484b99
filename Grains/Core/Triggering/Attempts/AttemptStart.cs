namespace TimeMachine.Core.Triggering;

/// <summary>Whether a claimed attempt may begin now.</summary>
internal enum AttemptStart : byte
{
    Allowed,

    /// <summary>The job is not due, perhaps because the clocks were set back since its claim.</summary>
    Early,

    /// <summary>The route is closed by this node's own clock, but still open by the group's time, which lags on slow
    /// links.</summary>
    Closing,

    /// <summary>The route is closed by the group's time.</summary>
    Closed,
}
