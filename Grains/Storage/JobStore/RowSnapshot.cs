using TimeMachine.Core.Loop;
using TimeMachine.Core.Replication;
using ZoneTree;

namespace TimeMachine.Storage.JobStore;

/// <summary>All rows of a replica at one moment, in key order. Merged files stay on disk until the snapshot is disposed
/// of.</summary>
public sealed class RowSnapshot : IRowSnapshot
{
    private readonly IZoneTreeIterator<Memory<byte>, Memory<byte>> _rows;

    internal RowSnapshot(IZoneTreeIterator<Memory<byte>, Memory<byte>> rows) => _rows = rows;

    /// <inheritdoc/>
    /// <exception cref="StoreDamagedException">A row cannot be read, or its checksum does not match.</exception>
    public bool TryRead(out StoredRow row)
    {
        row = default;
        try
        {
            do
            {
                if (!_rows.Next())
                {
                    return false;
                }
            }
            while (_rows.CurrentValue.IsEmpty);

            row = new StoredRow(_rows.CurrentKey, RowTree.Checked(_rows.CurrentKey.Span, _rows.CurrentValue));
            return true;
        }
        catch (Exception error) when (RowTree.IsDamage(error))
        {
            throw RowTree.Damaged(error);
        }
    }

    /// <summary>Releases the snapshot's files.</summary>
    public void Dispose() => _rows.Dispose();
}
