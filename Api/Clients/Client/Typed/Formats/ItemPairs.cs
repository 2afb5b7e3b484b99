using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Pairs the items of a collection with those of its copy. Sets and dictionaries may change their order.
/// </summary>
internal static class ItemPairs
{
    private const string MayBeTrimmed = "A collection that trimming has changed is only not compared.";

    private static readonly ConcurrentDictionary<Type, Shape> Shapes = new();

    private enum Shape
    {
        /// <summary>It may not allow a second enumeration, or may then give other items.</summary>
        Sequence,
        List,
        Set,
        Dictionary,
    }

    /// <returns>Null if the number of items or a key has changed. A dictionary's items are its values.</returns>
    public static IEnumerable<(object? Item, object? Copy)>? Of(object value, object copy, JsonTypeInfo? itemContract)
    {
        var shape = Shapes.GetOrAdd(value.GetType(), ShapeOf);
        var copyShape = Shapes.GetOrAdd(copy.GetType(), ShapeOf);
        if (shape == Shape.Sequence || copyShape == Shape.Sequence)
        {
            return [];
        }

        List<object?> items = [.. (IEnumerable)value];
        List<object?> copies = [.. (IEnumerable)copy];
        if (items.Count != copies.Count)
        {
            return null;
        }

        if (shape == Shape.Dictionary && copyShape == Shape.Dictionary)
        {
            return ByKey(items, copies);
        }

        var isUnordered = shape == Shape.Set || copyShape == Shape.Set;
        return isUnordered ? InAnyOrder(items, copies, itemContract) : items.Zip(copies);
    }

    private static List<(object?, object?)>? ByKey(List<object?> entries, List<object?> copies)
    {
        var byKey = copies.Select(Split).ToLookup(static entry => entry.Key, static entry => entry.Value);
        var pairs = new List<(object?, object?)>();
        foreach (var (key, value) in entries.Select(Split))
        {
            if (byKey[key].Take(2).ToList() is [var copy])
            {
                pairs.Add((value, copy));
            }
            else if (key is string && !byKey.Contains(key))
            {
                // Only a missing string key proves a loss, because other key types may not override Equals.
                return null;
            }
        }

        return pairs;
    }

    /// <summary>Items without a twin have no <c>Equals</c> or have changed. Their JSON then gives them an order.
    /// </summary>
    private static IEnumerable<(object?, object?)> InAnyOrder(
        List<object?> items, List<object?> copies, JsonTypeInfo? contract)
    {
        var twins = copies.ToLookup(static copy => copy);
        if (items.TrueForAll(item => twins[item].Count() == 1))
        {
            return items.Select(item => (item, twins[item].First()));
        }

        return contract is null ? [] : Sorted(items).Zip(Sorted(copies));

        IEnumerable<object?> Sorted(List<object?> all) =>
            all.OrderBy(item => item is null ? "" : JsonSerializer.Serialize(item, contract), StringComparer.Ordinal);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = MayBeTrimmed)]
    private static (object? Key, object? Value) Split(object? entry) =>
        (entry?.GetType().GetProperty("Key")?.GetValue(entry), entry?.GetType().GetProperty("Value")?.GetValue(entry));

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = MayBeTrimmed)]
    private static Shape ShapeOf(Type type)
    {
        var kinds = type.GetInterfaces().Append(type)
            .Select(static kind => kind.IsGenericType ? kind.GetGenericTypeDefinition() : kind).ToHashSet();
        if (kinds.Overlaps([typeof(IDictionary), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)]))
        {
            return Shape.Dictionary;
        }

        if (kinds.Overlaps([typeof(ISet<>), typeof(IReadOnlySet<>), typeof(ConcurrentBag<>)]))
        {
            return Shape.Set;
        }

        var isStored = kinds.Overlaps([typeof(ICollection), typeof(ICollection<>), typeof(IReadOnlyCollection<>)]);
        return isStored ? Shape.List : Shape.Sequence;
    }
}
