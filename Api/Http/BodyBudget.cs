using TimeMachine.Core.Budgets;

namespace TimeMachine.Api.Http;

/// <summary>The memory for the bodies of all requests in progress. Each database gets its
/// <see cref="FairShare"/> of what the connections leave. Thread-safe.</summary>
internal sealed class BodyBudget(long bytesMax, Func<long>? countConnectionBytes = null)
{
    public const int SmallBytesMax = 64 * 1024;

    /// <summary>A database may use this fraction of the budget for small bodies in addition to its share, so that its
    /// batches do not block its single requests.</summary>
    private const int SmallPart = 32;

    private const int ReservePart = 8;

    private readonly Lock _lock = new();
    private readonly FairBudget<string> _budget = new();
    private readonly Dictionary<string, long> _maxOf = new(StringComparer.Ordinal);
    private BodyBudget? _reserve;

    public long BytesMax => bytesMax;

    public long ConnectionBytes => countConnectionBytes?.Invoke() ?? 0;

    public long TakenBytes
    {
        get
        {
            lock (_lock)
            {
                return _budget.Used;
            }
        }
    }

    /// <summary>Further memory for cancels and the calls of workers, which must go on while this budget is full.
    /// </summary>
    public BodyBudget Reserve =>
        _reserve ?? LazyInitializer.EnsureInitialized(ref _reserve, () => new BodyBudget(bytesMax / ReservePart));

    /// <summary>Sets the limit of a database. With null, only its share limits it.</summary>
    public void Limit(string database, long? databaseBytesMax)
    {
        SetLimit(database, databaseBytesMax);
        Reserve.SetLimit(database, databaseBytesMax);
    }

    private void SetLimit(string database, long? databaseBytesMax)
    {
        lock (_lock)
        {
            if (databaseBytesMax is { } limit)
            {
                _maxOf[database] = limit;
            }
            else
            {
                _maxOf.Remove(database);
            }
        }
    }

    /// <summary>Returns the limit of a database in bytes, or <see cref="long.MaxValue"/> if it has none.</summary>
    public long LimitOf(string database)
    {
        lock (_lock)
        {
            return _maxOf.GetValueOrDefault(database, long.MaxValue);
        }
    }

    /// <summary>Reserves more memory if it is available. Requests without a database use the empty name.</summary>
    public bool TryTake(string database, int bytes, bool isSmall)
    {
        var connectionBytes = ConnectionBytes;
        lock (_lock)
        {
            // A body that is larger than the share would never fit. It gets the share that it had without connections.
            var share = _budget.ShareOf(database, bytesMax - connectionBytes);
            var extraBytes = (isSmall ? bytesMax / SmallPart : 0) + (bytes > share.Size ? connectionBytes / 2 : 0);
            var roomBytes = share.Room(extraBytes);
            if (bytes > roomBytes || share.Held + bytes > _maxOf.GetValueOrDefault(database, long.MaxValue))
            {
                return false;
            }

            _budget.Add(database, bytes);
            return true;
        }
    }

    public void Give(string database, int bytes)
    {
        lock (_lock)
        {
            _budget.Add(database, -bytes);
        }
    }
}
