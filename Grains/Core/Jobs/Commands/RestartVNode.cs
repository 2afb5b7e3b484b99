using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>The first command of a vnode's new <see cref="Generation"/>. It makes up for the entries that were lost
/// with the majority: their numbers are skipped, and their claims are assumed.</summary>
public sealed record RestartVNode : JobCommand
{
    public override JobCommandKind Kind => JobCommandKind.Restart;

    /// <summary>The log index from which new versions, offsets and event positions are counted.</summary>
    public LogIndex NumbersFrom { get; init; }

    internal static RestartVNode? Read(in CommandHead head, ref ByteReader reader) =>
        reader.I64() is > 0 and <= CommandNumber.IndexMax and var from
            ? new RestartVNode { Head = head, NumbersFrom = new LogIndex(from) }
            : null;

    private protected override void WriteFields(ByteWriter writer) => writer.I64(NumbersFrom.Value);

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        vnode.RaiseNumbers(NumbersFrom);
        vnode.LastRestart = new RestartMark(vnode.Number, Time, vnode.NumbersAhead);
        return vnode.Done();
    }
}
