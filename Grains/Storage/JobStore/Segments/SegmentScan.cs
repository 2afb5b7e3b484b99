using TimeMachine.Core.Jobs;

namespace TimeMachine.Storage.JobStore;

/// <summary>Reads a range of several segments in key order. A row hides those of older segments with its key.</summary>
internal sealed class SegmentScan(Segment[] segments, KeyRange range, DiskAccess access) : IDisposable
{
    /// <summary>A page ends with the row at which its values reach this size.</summary>
    public const int PageBytesMax = 512 * 1_024;

    /// <summary>The cursors that are within the range, newest first.</summary>
    private readonly List<SegmentCursor> _cursors = new(segments.Length);

    private SegmentCursor? _current;
    private long _bytes;
    private bool _hasMissed;

    /// <summary>Returns the rows, tombstones included. The scan must be allowed to read the disk.</summary>
    public IEnumerable<RawRow> Rows()
    {
        while (Next() is { } cursor)
        {
            var keyBytes = cursor.Key.Length;
            var row = GC.AllocateUninitializedArray<byte>(keyBytes + cursor.StoredBytes);
            cursor.Key.CopyTo(row);
            cursor.ReadStored(row.AsSpan(keyBytes));
            yield return new RawRow(row.AsMemory(..keyBytes), row.AsMemory(keyBytes..));
        }
    }

    /// <summary>Returns whether a key is that of the latest row, and this row has filled a page.</summary>
    public bool EndsPage(ReadOnlySpan<byte> key) => _bytes >= PageBytesMax && _current!.Key.SequenceEqual(key);

    /// <summary>Visits the blocks of a page without copying its rows. Returns false if one was unavailable.</summary>
    public bool VisitPage(int rowsMax)
    {
        for (; rowsMax > 0 && _bytes < PageBytesMax && !_hasMissed && Next() is { } cursor; rowsMax--)
        {
            cursor.ReadStored([]);
            _hasMissed |= cursor.HasMissed;
        }

        return !_hasMissed;
    }

    public void Dispose() => _cursors.ForEach(static cursor => cursor.Dispose());

    private SegmentCursor? Next()
    {
        if (_current is null)
        {
            SeekAll();
        }
        else
        {
            Pass(_current);
        }

        _current = null;
        foreach (var cursor in _cursors)
        {
            if (_current is null || cursor.Key.SequenceCompareTo(_current.Key) < 0)
            {
                _current = cursor;
            }
        }

        _bytes += _current?.StoredBytes ?? 0;
        return _current;
    }

    private void SeekAll()
    {
        var prefix = IdPrefixes.HashOf(range);
        foreach (var segment in segments)
        {
            var lacksPrefix = prefix is { } hash && segment.Keys.HasPrefixes && !segment.Keys.MayContain(hash);
            if (!lacksPrefix && (segment.DueGap is not { } gap || !gap.Covers(range)))
            {
                Seek(segment);
            }
        }
    }

    private void Seek(Segment segment)
    {
        var cursor = new SegmentCursor(segment, access);
        _cursors.Add(cursor);
        var hasRow = cursor.Seek(range.From);
        if (range.From is [RowSpace.Due, ..] && !cursor.HasMissed)
        {
            segment.DueGap = new KeyGap([.. range.From], hasRow ? cursor.Key.ToArray() : null);
        }

        RemoveIfEnded(cursor, hasRow);
    }

    /// <summary>Moves past a row, and past its older versions.</summary>
    private void Pass(SegmentCursor newest)
    {
        for (var i = _cursors.Count - 1; _cursors[i] != newest; i--)
        {
            if (_cursors[i].Key.SequenceEqual(newest.Key))
            {
                RemoveIfEnded(_cursors[i], _cursors[i].Next());
            }
        }

        RemoveIfEnded(newest, newest.Next());
    }

    private void RemoveIfEnded(SegmentCursor cursor, bool hasRow)
    {
        if (!hasRow || !range.EndsAfter(cursor.Key))
        {
            _hasMissed |= cursor.HasMissed;
            _cursors.Remove(cursor);
            cursor.Dispose();
        }
    }
}
