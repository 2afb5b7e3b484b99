namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>Limits the open event streams of this process. Thread-safe.</summary>
internal sealed class StreamSlots
{
    /// <summary>Each stream asks every node four times a second. Further streams are refused with 429.</summary>
    public const int AllMax = 128;

    public const int PerDatabaseMax = 32;

    private readonly Lock _gate = new();
    private readonly List<string> _databases = [];

    /// <summary>Takes a slot if one is free. The caller must release it.</summary>
    public bool TryTake(string database)
    {
        lock (_gate)
        {
            if (_databases.Count == AllMax || _databases.Count(open => open == database) == PerDatabaseMax)
            {
                return false;
            }

            _databases.Add(database);
            return true;
        }
    }

    public void Release(string database)
    {
        lock (_gate)
        {
            _databases.Remove(database);
        }
    }
}
