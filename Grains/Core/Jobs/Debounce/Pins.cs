namespace TimeMachine.Core.Jobs;

/// <summary>A pin keeps a due version in place for its claim: new requests become its successor. Without it, requests
/// that come faster than a commit would replace each version before its claim is applied.</summary>
/// <remarks>The claim may not come, because the route is paused, closed or without workers. So a pin ends by itself.
/// Each further pin lasts twice as long, so that a claim succeeds even if a route's claims are far apart.</remarks>
internal static class Pins
{
    /// <summary>A pin's duration stops doubling at this count, where it is about an hour.</summary>
    public const int CountMax = 13;

    private const long FirstMs = 1_000;

    public static bool IsPinned(ApplyContext vnode, JobRow row)
    {
        if (row is not { State: JobState.Scheduled, Debounce: { IsPinned: true } state })
        {
            return false;
        }

        // A step of the clocks in either direction ends the pin.
        return vnode.Rules.AreBefore04
            || (state.PinCount > 0 && Math.Abs(vnode.Time - state.PinnedAt) < FirstMs << (state.PinCount - 1));
    }

    /// <summary>Called when a claim has come too late for its version. If a due, debounced version has overtaken it,
    /// the next claim will succeed.</summary>
    public static void PinIfDue(ApplyContext vnode, JobKey key, JobRow? row)
    {
        if (row is not { State: JobState.Scheduled, IsParked: false, Debounce: { Successor: null } state }
            || row.Due > vnode.Time + vnode.Options.ClaimLeadMs || vnode.Jobs.IsClaimed(key) || IsPinned(vnode, row))
        {
            return;
        }

        var pinned = state with { IsPinned = true };
        if (!vnode.Rules.AreBefore04)
        {
            pinned = pinned with { PinCount = Math.Min(state.PinCount + 1, CountMax), PinnedAt = vnode.Time };
        }

        vnode.Jobs.Put(key, row, row with { Debounce = pinned });
    }

    /// <summary>Returns whether a version waits only because of a pin that has ended. Without the pin, its successor
    /// would have replaced it. If either version has a longest wait, the earlier one must be sent.</summary>
    public static bool IsLeftOver(ApplyContext vnode, JobRow row) =>
        row is { State: JobState.Scheduled, Debounce: { IsPinned: true, WaitEnd.Value: 0 } }
        && row.Successor is { Debounce: null or { WaitEnd.Value: 0 } }
        && !IsPinned(vnode, row);

    /// <summary>Returns the row of a version that has had its claim.</summary>
    public static JobRow Unpinned(JobRow row) =>
        row with { Debounce = row.Debounce! with { IsPinned = false, PinCount = 0, PinnedAt = default } };
}
