using TimeMachine.Core.Primitives;

namespace TimeMachine.Releases;

/// <summary>The random choices of one log. Its numbers are small, so that the log compresses well.</summary>
internal sealed class Dice(int seed)
{
    private readonly Random _random = new(seed);
    private ulong _requestCount;

    public int Seed => seed;

    public int Below(int count) => _random.Next(count);

    public bool OneIn(int count) => Below(count) == 0;

    public T Pick<T>(params T[] values) => values[Below(values.Length)];

    /// <summary>Returns the default value if the list is empty.</summary>
    public T? PickFrom<T>(IReadOnlyList<T> values) => values.Count == 0 ? default : values[Below(values.Count)];

    /// <summary>Returns a new id, the last one again, or none.</summary>
    public RequestId NextRequest() =>
        OneIn(2) ? RequestId.None : RequestId.Of(OneIn(8) ? _requestCount : ++_requestCount, 2);
}
