namespace TimeMachine.Core.Jobs.Commands;

/// <summary>A command that concerns one job.</summary>
public abstract record KeyedCommand : JobCommand
{
    /// <summary>The job; it decides the vnode.</summary>
    public JobKey Key { get; init; }

    /// <summary>Whether the command needs the retention of the job's database in its terms.</summary>
    internal virtual bool NeedsRetention => true;

    /// <summary>Whether it may leave a job dead or unknown. If not, it usually needs no terms.</summary>
    internal virtual bool MayEndDead => NeedsRetention;
}
