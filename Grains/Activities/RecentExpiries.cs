namespace TimeMachine.Grains.Activities;

/// <summary>Counts the jobs of each database that have expired in the last hour. The stored jobs are not enough,
/// because a schedule keeps only its last ones. Minutes are counted since 1970. Not thread-safe.</summary>
internal sealed class RecentExpiries
{
    private const int DatabaseBytes = 600;
    private readonly Dictionary<string, MinuteCount[]> _databases = [];
    private int _sweptMinute;

    public long Bytes => _databases.Count * DatabaseBytes;

    /// <summary>Counts a job, unless its database is new and <paramref name="databasesMax"/> others are not idle.
    /// </summary>
    public void Add(string database, int minute, int databasesMax)
    {
        RemoveIdle(minute);
        if (!_databases.TryGetValue(database, out var hour))
        {
            if (_databases.Count >= databasesMax)
            {
                return;
            }

            hour = new MinuteCount[AttemptHour.Minutes];
            _databases.Add(database, hour);
        }

        ref var slot = ref hour[minute % AttemptHour.Minutes];
        slot = new MinuteCount(minute, slot.Minute == minute ? slot.Count + 1 : 1);
    }

    /// <summary>Adds up the hour that ends with a minute.</summary>
    public long CountOf(string database, int lastMinute) => _databases.GetValueOrDefault(database, [])
        .Where(slot => lastMinute - slot.Minute is >= 0 and < AttemptHour.Minutes)
        .Sum(static slot => (long)slot.Count);

    public void RemoveIdle(int minute)
    {
        if (minute == _sweptMinute)
        {
            return;
        }

        _sweptMinute = minute;
        foreach (var database in _databases.Keys.Where(database => CountOf(database, minute) == 0))
        {
            _databases.Remove(database);
        }
    }

    private readonly record struct MinuteCount(int Minute, int Count);
}
