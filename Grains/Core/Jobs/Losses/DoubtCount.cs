using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Losses;

/// <summary>Counts the jobs of a vnode that are in doubt. Its row exists only while there are any, so it needs no
/// check of the feature level.</summary>
internal sealed class DoubtCount(IRowStore store)
{
    public static readonly byte[] StateKey = [RowSpace.Meta, (byte)'d'];
    private long _stored;

    public long Value { get; private set; }

    /// <summary>Adds a job (sign 1), or removes it (sign -1).</summary>
    public void Add(JobRow row, int sign) => Value += Doubts.IsInDoubt(row) ? sign : 0;

    public void WriteCheckpoint()
    {
        if (Value == _stored)
        {
            return;
        }

        _stored = Value;
        if (Value == 0)
        {
            store.Delete(StateKey);
            return;
        }

        var writer = new ByteWriter();
        writer.VarI64(Value);
        store.Put(StateKey, writer.Written);
    }

    public void Load()
    {
        _stored = store.TryGet(StateKey, out var value) ? new ByteReader(value.Span).VarI64() : 0;
        Value = _stored;
    }
}
