using System.IO.Hashing;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The tags of a job or a filter: <c>name=value</c> in UTF-8, sorted by their bytes. A zero byte ends each.
/// </summary>
public readonly struct JobTags : IEquatable<JobTags>
{
    public const int CountMax = 8;

    /// <summary>The most bytes of one tag: 64 for its name, the equals sign, and 128 code points.</summary>
    public const int TagBytesMax = 577;

    private readonly byte[]? _bytes;

    private JobTags(byte[] bytes) => _bytes = bytes;

    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool IsEmpty => _bytes is null;

    public int Count => Bytes.Count((byte)0);

    /// <summary>Encodes validated tags.</summary>
    /// <exception cref="InvariantViolationException">There are too many, or one is malformed.</exception>
    public static JobTags Of(IEnumerable<KeyValuePair<string, string>> tags)
    {
        var encoded = new List<byte[]>();
        foreach (var (name, value) in tags)
        {
            encoded.Add(System.Text.Encoding.UTF8.GetBytes($"{name}={value}\0"));
        }

        encoded.Sort(static (left, right) => left.AsSpan().SequenceCompareTo(right));
        var writer = new ByteWriter();
        encoded.ForEach(tag => writer.Raw(tag));
        Invariant.Require(IsValid(writer.Written));
        return writer.Length == 0 ? default : new JobTags(writer.Written.ToArray());
    }

    /// <summary>Returns the names and values as text.</summary>
    public List<KeyValuePair<string, string>> ToPairs()
    {
        var pairs = new List<KeyValuePair<string, string>>();
        foreach (var tag in this)
        {
            var parts = System.Text.Encoding.UTF8.GetString(tag).Split('=', 2);
            pairs.Add(new(parts[0], parts[1]));
        }

        return pairs;
    }

    /// <summary>Returns whether each of the wanted tags is among these.</summary>
    public bool ContainsAll(JobTags wanted)
    {
        var missing = wanted.GetEnumerator();
        var hasMissing = missing.MoveNext();
        foreach (var tag in this)
        {
            hasMissing = hasMissing && (!tag.SequenceEqual(missing.Current) || missing.MoveNext());
        }

        return !hasMissing;
    }

    public Enumerator GetEnumerator() => new(Bytes);

    public bool Equals(JobTags other) => Bytes.SequenceEqual(other.Bytes);

    public override bool Equals(object? obj) => obj is JobTags other && Equals(other);

    public override int GetHashCode() => (int)XxHash3.HashToUInt64(Bytes);

    public static bool operator ==(JobTags left, JobTags right) => left.Equals(right);

    public static bool operator !=(JobTags left, JobTags right) => !left.Equals(right);

    /// <summary>Copies the <see cref="Bytes"/> of other tags.</summary>
    internal static JobTags Copy(ReadOnlySpan<byte> bytes) => bytes.IsEmpty ? default : new JobTags(bytes.ToArray());

    internal static JobTags Read(ref ByteReader reader)
    {
        var bytes = reader.Bytes(CountMax * (TagBytesMax + 1));
        if (!IsValid(bytes))
        {
            reader.Fail();
        }

        return bytes.IsEmpty || reader.Failed ? default : new JobTags(bytes.ToArray());
    }

    private static bool IsValid(ReadOnlySpan<byte> bytes)
    {
        if (bytes is [.., not 0] || bytes.Count((byte)0) > CountMax)
        {
            return false;
        }

        ReadOnlySpan<byte> previous = [];
        for (var tags = new Enumerator(bytes); tags.MoveNext(); previous = tags.Current)
        {
            var tag = tags.Current;
            if (tag.Length > TagBytesMax || tag.IndexOf((byte)'=') < 1 || previous.SequenceCompareTo(tag) >= 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Yields each tag without its zero byte.</summary>
    public ref struct Enumerator(ReadOnlySpan<byte> bytes)
    {
        private ReadOnlySpan<byte> _rest = bytes;

        public ReadOnlySpan<byte> Current { get; private set; }

        public bool MoveNext()
        {
            var end = _rest.IndexOf((byte)0);
            if (end < 0)
            {
                return false;
            }

            Current = _rest[..end];
            _rest = _rest[(end + 1)..];
            return true;
        }
    }
}
