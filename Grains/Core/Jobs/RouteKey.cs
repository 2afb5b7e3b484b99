using System.IO.Hashing;

namespace TimeMachine.Core.Jobs;

/// <summary>A route's database and id in UTF-8, separated by a zero byte. Keys sort by their bytes.</summary>
public readonly struct RouteKey : IEquatable<RouteKey>, IComparable<RouteKey>
{
    public const int BytesMax = (2 * JobKey.PartBytesMax) + 1;

    private readonly byte[]? _bytes;
    private readonly ulong _hash;

    private RouteKey(byte[] bytes)
    {
        _bytes = bytes;
        _hash = XxHash3.HashToUInt64(bytes);
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>Whether this is the default value.</summary>
    public bool IsEmpty => _bytes is null;

    public string Database => System.Text.Encoding.UTF8.GetString(Bytes[..Bytes.IndexOf((byte)0)]);

    public string Id => System.Text.Encoding.UTF8.GetString(IdBytes);

    /// <summary>The id in UTF-8.</summary>
    public ReadOnlySpan<byte> IdBytes => Bytes[(Bytes.IndexOf((byte)0) + 1)..];

    /// <summary>Makes a key of validated names.</summary>
    /// <exception cref="InvariantViolationException">A part is empty, too long, or has a zero byte.</exception>
    public static RouteKey Of(string database, string id)
    {
        var isValid = TryDecode(System.Text.Encoding.UTF8.GetBytes(string.Concat(database, "\0", id)), out var key);
        Invariant.Require(isValid);
        return key;
    }

    /// <summary>Copies an encoded key.</summary>
    /// <returns>False if it does not have two parts within their limits.</returns>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out RouteKey key)
    {
        key = default;
        var cut = bytes.IndexOf((byte)0);
        var isCut = cut is > 0 and <= JobKey.PartBytesMax;
        if (!isCut || bytes.Length - cut - 1 is 0 or > JobKey.PartBytesMax || bytes[(cut + 1)..].Contains((byte)0))
        {
            return false;
        }

        key = new RouteKey(bytes.ToArray());
        return true;
    }

    public bool Equals(RouteKey other) => _hash == other._hash && Bytes.SequenceEqual(other.Bytes);

    public override bool Equals(object? obj) => obj is RouteKey other && Equals(other);

    public override int GetHashCode() => (int)_hash;

    public int CompareTo(RouteKey other) => Bytes.SequenceCompareTo(other.Bytes);

    public override string ToString() => IsEmpty ? "-" : $"{Database}/{Id}";

    public static bool operator ==(RouteKey left, RouteKey right) => left.Equals(right);

    public static bool operator !=(RouteKey left, RouteKey right) => !left.Equals(right);

    public static bool operator <(RouteKey left, RouteKey right) => left.CompareTo(right) < 0;

    public static bool operator >(RouteKey left, RouteKey right) => left.CompareTo(right) > 0;

    public static bool operator <=(RouteKey left, RouteKey right) => left.CompareTo(right) <= 0;

    public static bool operator >=(RouteKey left, RouteKey right) => left.CompareTo(right) >= 0;
}
