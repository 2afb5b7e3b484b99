using System.Collections.Concurrent;
using System.Globalization;

namespace TimeMachine.Chaos.Lanes;

/// <summary>Checks the requests that a recipient gets for numbered jobs in numbered lanes. Thread-safe.</summary>
internal sealed class LaneOrder(int keyCount)
{
    private readonly int[] _next = new int[keyCount];
    private readonly Lock _gate = new();

    /// <summary>The number of jobs that have arrived in their turn.</summary>
    public int ArrivedCount { get; private set; }

    /// <summary>The job's id for each request that repeats the latest job of its lane.</summary>
    public ConcurrentQueue<string> RepeatedIds { get; } = [];

    /// <summary>All other requests.</summary>
    public List<string> Misplaced { get; } = [];

    public static string IdOf(int key, int number) => string.Create(CultureInfo.InvariantCulture, $"{{{key}}}{number}");

    public void NoteArrival(string id)
    {
        var parts = id[1..].Split('}');
        var key = int.Parse(parts[0], CultureInfo.InvariantCulture);
        var number = int.Parse(parts[1], CultureInfo.InvariantCulture);
        lock (_gate)
        {
            if (number == _next[key])
            {
                _next[key]++;
                ArrivedCount++;
            }
            else if (number == _next[key] - 1)
            {
                RepeatedIds.Enqueue(id);
            }
            else
            {
                Misplaced.Add($"{id} instead of {IdOf(key, _next[key])}");
            }
        }
    }
}
