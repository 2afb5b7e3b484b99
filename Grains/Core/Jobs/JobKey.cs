using System.IO.Hashing;

namespace TimeMachine.Core.Jobs;

/// <summary>A job's database, collection and id in UTF-8, separated by zero bytes. Keys sort by their bytes.</summary>
public readonly struct JobKey : IEquatable<JobKey>, IComparable<JobKey>
{
    /// <summary>The most bytes of one part: 256 code points.</summary>
    public const int PartBytesMax = 1024;

    public const int BytesMax = (3 * PartBytesMax) + 2;

    private readonly byte[]? _bytes;
    private readonly ulong _hash;

    private JobKey(byte[] bytes)
    {
        _bytes = bytes;
        _hash = XxHash3.HashToUInt64(bytes);
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>XxHash3 of the bytes. It decides the vnode, so it must never change.</summary>
    internal ulong Hash => _hash;

    /// <summary>Whether this is the default value.</summary>
    public bool IsEmpty => _bytes is null;

    public string Database => Part(0);

    public string Collection => Part(1);

    public string Id => Part(2);

    /// <summary>Makes a key of validated names.</summary>
    /// <exception cref="InvariantViolationException">A part is empty, too long, or has a zero byte.</exception>
    public static JobKey Of(string database, string collection, string id)
    {
        var text = string.Concat(database, "\0", collection, "\0", id);
        var isValid = TryDecode(System.Text.Encoding.UTF8.GetBytes(text), out var key);
        Invariant.Require(isValid);
        return key;
    }

    /// <summary>Copies an encoded key.</summary>
    /// <returns>False if it does not have three parts within their limits.</returns>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out JobKey key)
    {
        key = default;
        var (first, last) = (bytes.IndexOf((byte)0), bytes.LastIndexOf((byte)0));
        if (!IsPart(first) || !IsPart(last - first - 1) || !IsPart(bytes.Length - last - 1)
            || bytes[(first + 1)..last].Contains((byte)0))
        {
            return false;
        }

        key = new JobKey(bytes.ToArray());
        return true;
    }

    /// <summary>Returns the smallest key after another. It is only a position for scans, and names no job.</summary>
    public static JobKey After(JobKey key) => new([.. key.Bytes, 0]);

    public bool Equals(JobKey other) => _hash == other._hash && Bytes.SequenceEqual(other.Bytes);

    public override bool Equals(object? obj) => obj is JobKey other && Equals(other);

    public override int GetHashCode() => (int)_hash;

    public int CompareTo(JobKey other) => Bytes.SequenceCompareTo(other.Bytes);

    public override string ToString() => IsEmpty ? "-" : System.Text.Encoding.UTF8.GetString(Bytes).Replace('\0', '/');

    public static bool operator ==(JobKey left, JobKey right) => left.Equals(right);

    public static bool operator !=(JobKey left, JobKey right) => !left.Equals(right);

    public static bool operator <(JobKey left, JobKey right) => left.CompareTo(right) < 0;

    public static bool operator >(JobKey left, JobKey right) => left.CompareTo(right) > 0;

    public static bool operator <=(JobKey left, JobKey right) => left.CompareTo(right) <= 0;

    public static bool operator >=(JobKey left, JobKey right) => left.CompareTo(right) >= 0;

    /// <summary>Returns the key of another id in the same collection. The id must be a valid part.</summary>
    internal JobKey WithId(ReadOnlySpan<byte> id)
    {
        Invariant.Require(IsPart(id.Length) && !id.Contains((byte)0));
        return new JobKey([.. Bytes[..(Bytes.LastIndexOf((byte)0) + 1)], .. id]);
    }

    /// <summary>Whether the id has a brace, as the id of each job of a lane does.</summary>
    internal bool MayHaveLane => PartBytes(2).Contains((byte)'{');

    private static bool IsPart(int length) => length is > 0 and <= PartBytesMax;

    private string Part(int number) => System.Text.Encoding.UTF8.GetString(PartBytes(number));

    /// <summary>Returns the database (0), the collection (1) or the id (2) in UTF-8.</summary>
    internal ReadOnlySpan<byte> PartBytes(int number)
    {
        var rest = Bytes;
        for (; number > 0; number--)
        {
            rest = rest[(rest.IndexOf((byte)0) + 1)..];
        }

        var end = rest.IndexOf((byte)0);
        return end < 0 ? rest : rest[..end];
    }
}
