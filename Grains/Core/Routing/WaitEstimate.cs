namespace TimeMachine.Core.Routing;

/// <summary>How long requests will wait, from how many wait and how fast they end. One owner.</summary>
internal sealed class WaitEstimate
{
    private const int SpanMs = 500;
    private const int MsPerSecond = 1_000;

    /// <summary>Assumed before anything was measured: what a slow machine does.</summary>
    private const int PerSecondFirst = 2_000;


    // Of each database, in small requests.
    private readonly Dictionary<string, (int Singles, int OfBatches)> _waiting = new(StringComparer.Ordinal);
    private MonoMs _spanBegin;
    private int _ended;
    private long _perSecond = PerSecondFirst;

    /// <summary>How many requests wait.</summary>
    public int Count { get; private set; }

    /// <summary>The bytes of their metas.</summary>
    public long Bytes { get; private set; }

    /// <summary>A request begins to wait, or ends it.</summary>
    public void Add(in QueuedRequest request, int change)
    {
        var database = request.Database;
        var (singles, ofBatches) = _waiting.GetValueOrDefault(database);
        var cost = change * request.Cost;
        var now = request.Batch == 0 ? (singles + cost, ofBatches) : (singles, ofBatches + cost);
        if (now == (0, 0))
        {
            _waiting.Remove(database);
        }
        else
        {
            _waiting[database] = now;
        }

        Count += change;
        Bytes += change * (long)request.Request.Meta.Length;
    }

    /// <summary>A request was answered. The rate counts only while others wait: else it is the callers' own.
    /// </summary>
    public void OnEnded(int cost, MonoMs now)
    {
        if (Count == 0)
        {
            (_spanBegin, _ended) = (now, 0);
            return;
        }

        _ended += cost;
        var spanMs = now - _spanBegin;
        if (spanMs >= SpanMs)
        {
            var perSecond = Math.Max(1, (long)_ended * MsPerSecond / spanMs);
            _perSecond = (_perSecond + perSecond) / 2;
            (_spanBegin, _ended) = (now, 0);
        }
    }

    /// <summary>How long the requests of one kind that wait now will take, in ms: databases share the rate, and so do
    /// single requests and batches.</summary>
    public long WaitMs(string database, bool ofBatches)
    {
        var (singles, batched) = _waiting.GetValueOrDefault(database);
        var cost = ofBatches ? batched : singles;
        var kinds = singles > 0 && batched > 0 ? 2 : 1;
        return (long)cost * kinds * _waiting.Count * MsPerSecond / _perSecond;
    }
}
