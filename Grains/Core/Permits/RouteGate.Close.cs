using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Permits;

/// <content>The end of a process. The granter cannot know what a silent holder uses, so it waits until all its attempts
/// must have timed out. A holder that reports before it ends leaves only the units that are really in use.</content>
public sealed partial class RouteGate
{
    private bool _isClosed;

    /// <summary>Whether the granter has received all changes of this node's shares and demands.</summary>
    public bool IsReported => _unsaid.Count == 0;

    /// <summary>Gives up all shares, and accepts no more. Open attempts and leases keep their units until they end.
    /// </summary>
    public void Close()
    {
        if (_isClosed)
        {
            return;
        }

        _isClosed = true;
        foreach (var use in _shared)
        {
            use.SetShare(0, 0);
            Say(use);
            _isUrgent = true;
        }
    }

    /// <summary>Returns the units of a route that no other node may get yet.</summary>
    public PermitGrant HeldOf(RouteKey route) => _uses.TryGetValue(route, out var use)
        ? new PermitGrant(route, use.HeldSlots, use.HeldRate)
        : new PermitGrant(route, 0, 0);
}
