using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Losses;

/// <summary>A range of row keys, each of which begins with its <see cref="RowSpace"/>.</summary>
/// <param name="From">The first key.</param>
/// <param name="To">The first key after the range; empty if the range has no end.</param>
public readonly record struct KeyRange(ReadOnlyMemory<byte> From, ReadOnlyMemory<byte> To)
{
    /// <summary>A longer bound is cut, which widens its range.</summary>
    public const int BoundBytesMax = 256;

    /// <summary>The range of all keys.</summary>
    public static KeyRange All => default;

    /// <summary>Returns the range of one job, schedule or lane.</summary>
    public static KeyRange Of(byte space, JobKey key) =>
        new((byte[])[space, .. key.Bytes], (byte[])[space, .. key.Bytes, 0]);

    internal static KeyRange Read(ref ByteReader reader) =>
        new(reader.Bytes(BoundBytesMax).ToArray(), reader.Bytes(BoundBytesMax).ToArray());

    /// <summary>Returns sorted ranges that do not overlap, and that cover all the given ones. If there would be too
    /// many, the neighbours whose keys are most alike are joined.</summary>
    internal static List<KeyRange> Cover(IEnumerable<KeyRange> ranges, int countMax)
    {
        var apart = WithoutOverlaps(ranges);
        if (apart.Count <= countMax)
        {
            return apart;
        }

        // Each gap is named by the range that follows it.
        var gaps = new List<(int SharedBytes, int Next)>();
        for (var next = 1; next < apart.Count; next++)
        {
            gaps.Add((apart[next - 1].To.Span.CommonPrefixLength(apart[next].From.Span), next));
        }

        gaps.Sort();
        var keptGaps = new HashSet<int>(gaps[..(countMax - 1)].ConvertAll(static gap => gap.Next));
        List<KeyRange> joined = [apart[0]];
        for (var next = 1; next < apart.Count; next++)
        {
            if (keptGaps.Contains(next))
            {
                joined.Add(apart[next]);
            }
            else
            {
                joined[^1] = joined[^1] with { To = apart[next].To };
            }
        }

        return joined;
    }

    internal bool Contains(ReadOnlySpan<byte> key) => key.SequenceCompareTo(From.Span) >= 0 && EndsAfter(key);

    internal void Write(ByteWriter writer)
    {
        writer.Bytes(From.Span);
        writer.Bytes(To.Span);
    }

    private static List<KeyRange> WithoutOverlaps(IEnumerable<KeyRange> ranges)
    {
        var sorted = new List<KeyRange>(ranges).ConvertAll(static range => range.WithShortBounds());
        sorted.Sort(static (left, right) => left.From.Span.SequenceCompareTo(right.From.Span));
        var apart = new List<KeyRange>();
        foreach (var range in sorted)
        {
            if (apart is not [.., var last] || !last.EndsAfter(range.From.Span))
            {
                apart.Add(range);
            }
            else if (range.To.IsEmpty || !last.EndsAfter(range.To.Span))
            {
                apart[^1] = last with { To = range.To };
            }
        }

        return apart;
    }

    private bool EndsAfter(ReadOnlySpan<byte> key) => To.IsEmpty || key.SequenceCompareTo(To.Span) < 0;

    private KeyRange WithShortBounds()
    {
        var from = From[..Math.Min(From.Length, BoundBytesMax)];
        if (To.Length <= BoundBytesMax)
        {
            return new KeyRange(from, To);
        }

        var prefix = To.Span[..BoundBytesMax].TrimEnd(byte.MaxValue).ToArray();
        return new KeyRange(from, prefix.Length == 0 ? default : RowKeys.After(prefix));
    }
}
