using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>The 128-bit id of a client request, equal for all its retries; 0 is none. The lowest bit of the upper half
/// distinguishes two kinds.</summary>
/// <remarks>
/// If the client sent an idempotency key, the lower half is a hash of the key and the upper half a hash of the content.
/// This detects a different request with the same key. Otherwise a node draws the id from its process and a growing
/// sequence number, so that a job that has forgotten the id can still recognize a possible retry.
/// </remarks>
public readonly record struct RequestId(UInt128 Value) : IComparable<RequestId>
{
    private const ulong DrawnBit = 1;

    /// <summary>No request id: the command is never repeated.</summary>
    public static RequestId None => default;

    /// <summary>Creates the id of a request with an idempotency key, from hashes of the key and the content. The lowest
    /// bit of <paramref name="content"/> is ignored.</summary>
    public static RequestId Of(ulong key, ulong content) => new(new UInt128(content & ~DrawnBit, key));

    /// <summary>Creates the id of a request without an idempotency key.</summary>
    /// <param name="process">A random number that identifies the process. Its lowest bit is ignored.</param>
    /// <param name="sequence">Must be higher than that of all earlier requests of the process.</param>
    public static RequestId Drawn(ulong process, ulong sequence)
    {
        var upper = process | DrawnBit;
        return new RequestId(new UInt128(upper, unchecked(upper + sequence)));
    }

    /// <summary>The lower half, which identifies the request across all processes.</summary>
    public ulong Key => (ulong)Value;

    /// <summary>Whether a node drew the id. Only that node's router then retries the request, for seconds.</summary>
    public bool IsDrawn => (Process & DrawnBit) != 0;

    /// <summary>For a drawn id: the process that drew it.</summary>
    public ulong Process => (ulong)(Value >> 64);

    /// <summary>For a drawn id: its sequence number within that process.</summary>
    public ulong Sequence => unchecked(Key - Process);

    /// <summary>Whether the other id has the same idempotency key but different content.</summary>
    public bool Contradicts(RequestId other) =>
        Key == other.Key && Value != other.Value && !IsDrawn && !other.IsDrawn;

    public int CompareTo(RequestId other) => Value.CompareTo(other.Value);

    public static bool operator <(RequestId left, RequestId right) => left.Value < right.Value;

    public static bool operator >(RequestId left, RequestId right) => left.Value > right.Value;

    public static bool operator <=(RequestId left, RequestId right) => left.Value <= right.Value;

    public static bool operator >=(RequestId left, RequestId right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
