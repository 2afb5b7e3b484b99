using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Makes a job dead that waits for another attempt. That frees its place in a lane. Unlike a cancel, it keeps
/// the meta for a redrive.</summary>
public sealed record GiveUpJob : ClientCommand
{
    public override JobCommandKind Kind => JobCommandKind.GiveUp;

    internal static GiveUpJob Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Key = reader.Key(), IfMatch = reader.OptionalNumber() };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.Optional(IfMatch);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (!TryFind(vnode, out var row, out var answer))
        {
            return answer;
        }

        if (!row.IsUnfinished)
        {
            return vnode.Refused(ErrorCode.Finished, Key, row);
        }

        if (vnode.Jobs.IsClaimed(Key))
        {
            return vnode.Refused(ErrorCode.TooLate, Key, row);
        }

        if (!row.HasOwnAttempts && !row.HasInheritedFailure)
        {
            return vnode.Refused(ErrorCode.InvalidRequest, Key, row);
        }

        if (CheckMemory(vnode, row) is { } refused)
        {
            return refused;
        }

        // A successor replaces the dead version at once.
        answer = row.Successor is { } successor && !vnode.Rules.AreBefore04
            ? SameVersion(vnode, successor, JobState.Scheduled)
            : SameVersion(vnode, row, JobState.Dead);
        vnode.EmitDisarmed(Key, row);
        vnode.Finish(Key, row, row with { Requests = Remember(vnode, row, answer) }, JobState.Dead);
        return answer;
    }
}
