namespace TimeMachine.Core.Jobs.Operations;

/// <summary>Decides how long a vnode keeps a finished bulk operation. Its filter may name what it has deleted.
/// </summary>
/// <param name="vnode">The state.</param>
/// <param name="keptMs">How long an operation is kept after its creation.</param>
/// <param name="dueTime">The due clock.</param>
internal readonly struct OperationExpiry(ApplyContext vnode, long keptMs, UnixMs dueTime)
{
    /// <summary>After a step of the clock, operations age as slowly as finished jobs.</summary>
    private UnixMs Now => vnode.Jobs.Finished.Clock is var clock && clock.BrakeMsAt(dueTime) > 0
        ? UnixMs.Min(clock.Reached, dueTime)
        : dueTime;

    /// <summary>Returns whether the vnode may have run and forgotten an operation. It must not start again.</summary>
    public bool MayBeForgotten(OperationSpec spec) =>
        Now - spec.CreatedAt >= keptMs
        && !vnode.Operations.Of(spec.Filter.Database).Exists(row => row.Spec.Id == spec.Id);

    /// <summary>Returns how long an operation is still kept, in ms; at most 0 once it has expired.</summary>
    /// <remarks>The time counts from the creation, so that all vnodes forget the operation together. One that has run
    /// for long stays for half of the time after its end.</remarks>
    public long LeftMsOf(OperationRow row)
    {
        if (row.NeedsSteps)
        {
            return keptMs;
        }

        var ranMs = Math.Clamp(row.FinishedAt - row.Spec.CreatedAt, 0, keptMs / 2);
        return keptMs - ranMs - (Now - row.FinishedAt);
    }
}
