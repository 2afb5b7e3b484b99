namespace TimeMachine.Grains.Cluster;

/// <summary>Decides whether a node may skip a read of the plan. The plan's grain announces each change, and the checks
/// of the SQL database reveal a lost announcement. In any doubt, the node reads. Thread-safe.</summary>
internal sealed class PlanNews
{
    /// <summary>A read is due twice as often as a check of the database. The third skip allows a late check.</summary>
    private const int SkipsPerCheck = 3;

    /// <summary>If the grain has loaded an outdated plan, only a read reveals that.</summary>
    private const int SkipsInRowMax = 9;

    private readonly Lock _gate = new();
    private int _announced;
    private int _stored;
    private int _skipsLeft;
    private int _skipsInRow;

    public void OnAnnounced(int revision)
    {
        lock (_gate)
        {
            _announced = Math.Max(_announced, revision);
        }
    }

    /// <summary>Returns whether a newer revision than this one was announced.</summary>
    public bool HasNewer(int revision) => Volatile.Read(ref _announced) > revision;

    /// <summary>Called when a check has found this revision in a healthy database.</summary>
    public void OnChecked(int revision)
    {
        lock (_gate)
        {
            _stored = revision;
            _skipsLeft = SkipsPerCheck;
        }
    }

    /// <summary>Called when a read is due, with the revision of the plan in use.</summary>
    public bool TrySkip(int revision)
    {
        lock (_gate)
        {
            var isCurrent = _stored == revision && _announced <= revision;
            if (!isCurrent || _skipsLeft == 0 || _skipsInRow == SkipsInRowMax)
            {
                _skipsInRow = 0;
                return false;
            }

            _skipsLeft--;
            _skipsInRow++;
            return true;
        }
    }
}
