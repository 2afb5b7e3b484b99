using System.Text;

namespace TimeMachine.Grains.Activities;

/// <summary>A value in the file of the history: a number, some bytes, or an object with numbered fields.</summary>
internal sealed class WireValue
{
    /// <summary>The field of a list or an array that is repeated for each item. Field 0 has their count.</summary>
    public const int ItemField = 1;

    public long Number { get; init; }

    public byte[] Bytes { get; init; } = [];

    public List<(int Id, WireValue? Value)> Fields { get; } = [];

    public IEnumerable<WireValue> Items => Fields.Where(static one => one.Id == ItemField).Select(one => one.Value!);

    /// <summary>Returns a field; null if it is absent or null.</summary>
    public WireValue? this[int id] => Fields.Find(one => one.Id == id).Value;

    public long LongOf(int id) => this[id]?.Number ?? 0;

    public int IntOf(int id) => checked((int)LongOf(id));

    public string? TextOf(int id) => this[id] is { } text ? Encoding.UTF8.GetString(text.Bytes) : null;

    public List<T> ListOf<T>(int id, Func<WireValue, T> read) => [.. this[id]?.Items.Select(read) ?? []];
}
