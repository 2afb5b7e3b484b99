using System.Diagnostics.CodeAnalysis;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>A leader's command for one version of a job. It has no effect if the job has changed since.</summary>
public abstract record VersionCommand : KeyedCommand
{
    /// <summary>The version that the leader saw.</summary>
    public CommandNumber Version { get; init; }

    /// <inheritdoc cref="JobEffect.ResponseMs"/>
    private protected virtual int ResponseMs => 0;

    /// <summary>Returns whether the row is this version, and is not finished, parked or claimed.</summary>
    private protected bool IsWaiting(ApplyContext vnode, [NotNullWhen(true)] JobRow? row) =>
        row is { IsUnfinished: true, IsParked: false } && row.Version == Version && !vnode.Jobs.IsClaimed(Key);

    private protected void EmitSettled(ApplyContext vnode, CommandNumber claim, JobRow? row, JobState state) =>
        vnode.Emit(new JobEffect(JobEffectKind.Settled, Key, Version, row?.Route ?? default)
        {
            Claim = claim,
            State = state,
            ResponseMs = ResponseMs,
        });

    /// <summary>Makes a job dead because its route was deleted.</summary>
    private protected void EndForRoute(ApplyContext vnode, JobRow row)
    {
        vnode.EmitDisarmed(Key, row);
        var attempt = new AttemptRecord(row.AttemptCount + 1, vnode.Time, 0, AttemptError.RouteDeleted, 0);
        vnode.Finish(Key, row, row with { Attempts = vnode.Newest([.. row.Attempts, attempt]) }, JobState.Dead);
    }
}
