using TimeMachine.Core.Replication;

namespace TimeMachine.Simulation.Rows;

/// <summary>Reads all rows of a store. The store must not be modified meanwhile.</summary>
public sealed class StoreRows(MemoryRowStore store) : IRowSource
{
    private const int Step = 256;

    /// <summary>Sorts after every key.</summary>
    private static readonly byte[] End = [0xFF];

    private readonly List<StoredRow> _rows = [];
    private byte[] _from = [];
    private int _next;
    private bool _isLastStep;

    public bool TryRead(out StoredRow row)
    {
        if (_next == _rows.Count && !_isLastStep)
        {
            _rows.Clear();
            _next = 0;
            store.Scan(_from, End, Step, _rows);
            _isLastStep = _rows.Count < Step;
            _from = _isLastStep ? [] : [.. _rows[^1].Key.Span, 0];
        }

        row = _next < _rows.Count ? _rows[_next] : default;
        return _next++ < _rows.Count;
    }
}
