namespace TimeMachine.StorageFaults.Damage;

/// <summary>The random choices of one seed.</summary>
internal sealed class Dice(ulong seed)
{
    private SplitMix64 _draw = new(seed);

    public ulong Next() => _draw.Next();

    public int Below(int bound) => (int)_draw.Below(bound);

    public long Between(long min, long max) => _draw.Between(min, max);

    public bool Percent(int percent) => _draw.Chance(percent, 100);

    public T OneOf<T>(IReadOnlyList<T> items) => items[Below(items.Count)];

    public byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        for (var at = 0; at < count; at++)
        {
            bytes[at] = (byte)_draw.Next();
        }

        return bytes;
    }
}
