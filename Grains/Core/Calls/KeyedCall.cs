using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>A call about one job or schedule. These calls wait in the intake until their leader has capacity, and small
/// ones use the peer link.</summary>
public abstract record KeyedCall : GroupCall
{
    /// <summary>The job or schedule; it decides the vnode.</summary>
    public required JobKey Key { get; init; }

    /// <summary>The same for every repeat of a write. The leader applies a repeat only once.</summary>
    public RequestId RequestId { get; init; }

    /// <summary>The size of the user's data in the call, in bytes.</summary>
    public virtual int PayloadBytes => 0;

    /// <summary>Whether the call stores new data. It waits while memory is short.</summary>
    public bool IsNewWork => this is RestoreJobBlock or FillVNode or ChangeSchedule { PayloadBytes: > 0 }
        or JobRequest { Kind: JobRequestKind.Create or JobRequestKind.Upsert or JobRequestKind.Edit }
        or JobRequest { Kind: JobRequestKind.Debounce } or CreateJobBlock;

    public override bool IsRead => false;

    public override bool IsRepeatSafe => IsRead || RequestId != RequestId.None;

    public override CallLimits Limits => new(TryMs: 700, TriesMax: 48, TotalMs: 5_000);
}
