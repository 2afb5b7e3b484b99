using TimeMachine.Core.Loop;
using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.JobStore;

/// <summary>All rows of a replica at one moment, in key order. Files that a merge replaces stay on disk until the
/// snapshot is disposed of.</summary>
public sealed class RowSnapshot : IRowSnapshot
{
    private readonly IEnumerator<RawRow> _rows;
    private readonly IDisposable _files;

    internal RowSnapshot(IEnumerable<RawRow> rows, IDisposable files) =>
        (_rows, _files) = (rows.Where(static row => !row.Stored.IsEmpty).GetEnumerator(), files);

    /// <exception cref="StoreDamagedException">A row cannot be read, or its checksum does not match.</exception>
    public bool TryRead(out StoredRow row)
    {
        row = default;
        try
        {
            if (!_rows.MoveNext())
            {
                return false;
            }

            row = new StoredRow(_rows.Current.Key, RowTree.Checked(_rows.Current.Key.Span, _rows.Current.Stored));
            return true;
        }
        catch (Exception error) when (RowTree.IsDamage(error))
        {
            throw RowTree.Damaged(error);
        }
    }

    public void Dispose()
    {
        _rows.Dispose();
        _files.Dispose();
    }
}
