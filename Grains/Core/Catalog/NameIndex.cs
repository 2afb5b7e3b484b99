using System.Collections.Immutable;

namespace TimeMachine.Core.Catalog;

/// <summary>An immutable map in the ordinal order of its names. Unlike a sorted dictionary, it can be read from any
/// name on. A change and a lookup cost O(log n).</summary>
public sealed class NameIndex<T>
{
    private static readonly Comparer<(string Name, T Value)> ByName =
        Comparer<(string Name, T Value)>.Create(static (left, right) => string.CompareOrdinal(left.Name, right.Name));

    private readonly ImmutableSortedSet<(string Name, T Value)> _entries;

    internal NameIndex()
        : this(ImmutableSortedSet.Create<(string Name, T Value)>(ByName))
    {
    }

    private NameIndex(ImmutableSortedSet<(string Name, T Value)> entries) => _entries = entries;

    public int Count => _entries.Count;

    public IEnumerable<T> Values
    {
        get
        {
            foreach (var (_, value) in _entries)
            {
                yield return value;
            }
        }
    }

    public bool ContainsKey(string name) => _entries.Contains((name, default!));

    public T? GetValueOrDefault(string name) =>
        _entries.TryGetValue((name, default!), out var entry) ? entry.Value : default;

    /// <summary>Returns the entries that follow a name, which need not exist. Each costs O(log n).</summary>
    public IEnumerable<(string Name, T Value)> After(string name)
    {
        var place = _entries.IndexOf((name, default!));
        for (var index = place < 0 ? ~place : place + 1; index < _entries.Count; index++)
        {
            yield return _entries[index];
        }
    }

    internal NameIndex<T> SetItem(string name, T value) => new(_entries.Remove((name, value)).Add((name, value)));

    internal NameIndex<T> Remove(string name) => new(_entries.Remove((name, default!)));
}
