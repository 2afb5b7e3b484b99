using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Cancels a job. The answer has a <see cref="CancelResult"/>.</summary>
public sealed record CancelJob : ClientCommand
{
    public override JobCommandKind Kind => IfUnfinished ? JobCommandKind.CancelUnfinished : JobCommandKind.Cancel;

    /// <summary>Whether the command is refused for a finished job. Otherwise it erases that job's stored meta.
    /// </summary>
    public bool IfUnfinished { get; init; }

    /// <summary>Whether a bulk operation covers the job, but not its successor. It is not encoded.</summary>
    internal bool SparesSuccessor { get; init; }

    internal static CancelJob Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Key = reader.Key(), IfMatch = reader.OptionalNumber() };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.Optional(IfMatch);
    }

    internal override bool MayEndDead => false;

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (!TryFind(vnode, out var row, out var answer))
        {
            return answer;
        }

        if (!row.IsUnfinished && (IfUnfinished || !row.KeepsBody))
        {
            return vnode.Refused(ErrorCode.Finished, Key, row);
        }

        return CheckMemory(vnode, row, JobOptions.CancelsReserve)
            ?? (vnode.Jobs.ClaimOf(Key) is { } claim ? StopClaimed(vnode, row, claim) : CancelUnclaimed(vnode, row));
    }

    private JobAnswer CancelUnclaimed(ApplyContext vnode, JobRow row)
    {
        var result = row.KeepsBody ? CancelResult.Erased
            : row.State == JobState.Scheduled ? CancelResult.Won
            : CancelResult.Stopped;
        var answer = SameVersion(vnode, row, JobState.Cancelled) with { Cancel = result };
        if (row.IsUnfinished)
        {
            vnode.EmitDisarmed(Key, row);
        }

        vnode.Finish(Key, row, RowAfter(vnode, row, answer), JobState.Cancelled);
        return answer;
    }

    /// <summary>The request may already be on its way, so the job ends only with the claim's outcome.</summary>
    private JobAnswer StopClaimed(ApplyContext vnode, JobRow row, OpenClaim claim)
    {
        var answer = SameVersion(vnode, row, JobState.Claimed) with
        {
            Cancel = CancelResult.Stopped,
            AttemptCount = claim.Attempt,
        };
        vnode.Jobs.PutClaim(claim with { IsStopped = true }, row);
        vnode.Jobs.Put(Key, row, RowAfter(vnode, row, answer));
        vnode.Emit(new JobEffect(JobEffectKind.Stopped, Key, row.Version, row.Route) { Claim = claim.Number });
        return answer;
    }

    private JobRow RowAfter(ApplyContext vnode, JobRow row, in JobAnswer answer) =>
        row with { Debounce = SparesSuccessor ? row.Debounce : null, Requests = Remember(vnode, row, answer) };
}
