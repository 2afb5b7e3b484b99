using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Calls;

/// <summary>Reads one row. The leader answers as soon as it has confirmed that its rows are current.</summary>
public abstract record KeyedRead : KeyedCall
{
    public sealed override bool IsRead => true;

    internal abstract JobAnswer Read(JobStateMachine vnode);

    internal override void WriteFields(ByteWriter writer) => writer.Bytes(Key.Bytes);
}
