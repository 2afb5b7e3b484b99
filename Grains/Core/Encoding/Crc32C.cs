using System.Buffers.Binary;
using System.Numerics;

namespace TimeMachine.Core.Encoding;

/// <summary>The Castagnoli checksum of RFC 3720, computed in hardware where available.</summary>
public static class Crc32C
{
    /// <summary>Returns the checksum. Seed 0 gives the standard value. The log passes a segment's epoch as the seed, so
    /// that old bytes in a recycled slot fail verification.</summary>
    public static uint Of(ReadOnlySpan<byte> bytes, uint seed = 0)
    {
        var crc = ~seed;
        while (bytes.Length >= 8)
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[8..];
        }

        foreach (var value in bytes)
        {
            crc = BitOperations.Crc32C(crc, value);
        }

        return ~crc;
    }
}
