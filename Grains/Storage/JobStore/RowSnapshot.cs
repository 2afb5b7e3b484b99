using TimeMachine.Core.Loop;
using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.JobStore;

/// <summary>All rows of a replica at one moment, in key order. Files that a merge replaces stay on disk until the
/// first checkpoint after the snapshot is disposed of.</summary>
public sealed class RowSnapshot : IRowSnapshot
{
    private readonly IEnumerator<RawRow> _rows;
    private readonly Func<Exception, StoreDamagedException> _requireDamage;
    private Action? _release;

    internal RowSnapshot(
        IEnumerable<RawRow> rows, Action release, Func<Exception, StoreDamagedException> requireDamage)
    {
        _rows = rows.Where(static row => !row.Stored.IsEmpty).GetEnumerator();
        _release = release;
        _requireDamage = requireDamage;
    }

    /// <exception cref="StoreDamagedException">A checksum does not match.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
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
        catch (Exception error)
        {
            throw _requireDamage(error);
        }
    }

    public void Dispose()
    {
        _rows.Dispose();
        _release?.Invoke();
        _release = null;
    }
}
