using System.Numerics;
using System.Runtime.CompilerServices;

namespace TimeMachine.Core.Encoding;

/// <summary>Converts a varint of at most eight bytes as one little-endian word. A loop over its bytes would cost a
/// mispredicted branch for most numbers.</summary>
internal static class VarIntWord
{
    private const ulong Continued = 0x8080_8080_8080_8080;

    /// <summary>Returns the length of the varint at the start of a word, in bytes; 9 if it is longer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int LengthOf(ulong word) => (BitOperations.TrailingZeroCount(~word & Continued) >> 3) + 1;

    /// <summary>Spreads a value into groups of 28, 14 and 7 bits, and marks all bytes but the last.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Encode(ulong value, int byteCount)
    {
        value = (value & 0x0000_0000_0FFF_FFFF) | ((value & 0x00FF_FFFF_F000_0000) << 4);
        value = (value & 0x0000_3FFF_0000_3FFF) | ((value & 0x0FFF_C000_0FFF_C000) << 2);
        value = (value & 0x007F_007F_007F_007F) | ((value & 0x3F80_3F80_3F80_3F80) << 1);
        return value | (Continued & ((1UL << (8 * (byteCount - 1))) - 1));
    }

    /// <summary>Reverses <see cref="Encode"/>, and ignores the rest of the word.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Decode(ulong word, int byteCount)
    {
        word &= ulong.MaxValue >> (64 - (8 * byteCount));
        word = (word & 0x007F_007F_007F_007F) | ((word & 0x7F00_7F00_7F00_7F00) >> 1);
        word = (word & 0x0000_3FFF_0000_3FFF) | ((word & 0x3FFF_0000_3FFF_0000) >> 2);
        return (word & 0x0000_0000_0FFF_FFFF) | ((word & 0x0FFF_FFFF_0000_0000) >> 4);
    }
}
