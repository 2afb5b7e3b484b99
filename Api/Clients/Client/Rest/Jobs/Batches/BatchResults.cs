using System.Collections;
using System.Text;

namespace TimeMachine.Client;

/// <summary>The results of a batch. A created job takes 32 bytes and its id in UTF-8, and becomes an object only when
/// it is read.</summary>
internal sealed class BatchResults : IReadOnlyList<BatchResult>
{
    private readonly List<int> _starts = [];
    private readonly List<(Row[] Rows, byte[] Ids)> _parts = [];

    public int Count { get; private set; }

    public bool HasFailures { get; private set; }

    /// <summary>The same list for a batch without failures.</summary>
    public IReadOnlyList<JobChange> Changes => new ChangeList(this);

    public BatchResult this[int index]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfNegative(index);
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Count);
            var found = _starts.BinarySearch(index);
            var number = found >= 0 ? found : ~found - 1;
            var (rows, ids) = _parts[number];
            var position = index - _starts[number];
            var idStart = position == 0 ? 0 : rows[position - 1].IdEnd;
            return rows[position].ToResult(ids.AsSpan(idStart..rows[position].IdEnd));
        }
    }

    public void Add(BatchResult[] results)
    {
        if (results.Length == 0)
        {
            return;
        }

        var rows = new Row[results.Length];
        var ids = new byte[results.Sum(static result => Encoding.UTF8.GetByteCount(result.Job?.Id ?? ""))];
        var idEnd = 0;
        foreach (var (position, result) in results.Index())
        {
            idEnd += Encoding.UTF8.GetBytes(result.Job?.Id ?? "", ids.AsSpan(idEnd));
            rows[position] = Row.Of(result, idEnd);
            HasFailures |= result.Error is not null;
        }

        _starts.Add(Count);
        _parts.Add((rows, ids));
        Count += rows.Length;
    }

    public IEnumerator<BatchResult> GetEnumerator() =>
        Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>A result that has more than these fields, such as an error or a warning, is kept whole.</summary>
    private readonly record struct Row(
        BatchResult? Whole, long Version, long TriggerTimeMs, int IdEnd, byte State, bool IsCreated)
    {
        public static Row Of(BatchResult result, int idEnd)
        {
            if (result.Job is not { Warning: null, EarlierAttempts: 0, Successor: null } job)
            {
                return new() { Whole = result, IdEnd = idEnd };
            }

            var triggerTimeMs = job.TriggerTime.ToUnixTimeMilliseconds();
            return new(Whole: null, job.Version, triggerTimeMs, idEnd, (byte)job.State, job.IsCreated);
        }

        public BatchResult ToResult(ReadOnlySpan<byte> id)
        {
            var time = DateTimeOffset.FromUnixTimeMilliseconds(TriggerTimeMs);
            return Whole ?? new(new(Encoding.UTF8.GetString(id), Version, (JobState)State, time, IsCreated), null);
        }
    }

    private sealed class ChangeList(BatchResults results) : IReadOnlyList<JobChange>
    {
        public int Count => results.Count;

        public JobChange this[int index] => results[index].Job!;

        public IEnumerator<JobChange> GetEnumerator() => results.Select(static result => result.Job!).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
