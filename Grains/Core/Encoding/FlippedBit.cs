using System.Numerics;

namespace TimeMachine.Core.Encoding;

/// <summary>Corrects a single flipped bit, whose position follows from the difference of two checksums.</summary>
internal static class FlippedBit
{
    /// <summary>Other damage looks like a flipped bit with a chance that grows with the size. At this size, the chance
    /// is 1 in 131,072.</summary>
    public const int BytesMax = 4_096;

    private const int BitsPerByte = 8;

    /// <summary>Makes the content match its checksum, if one flipped bit in either explains the mismatch.</summary>
    /// <param name="content">The bytes that were read. They change only if the result is true.</param>
    /// <param name="stored">The <see cref="Crc32C"/> that was read with them.</param>
    /// <param name="seed">The seed of that checksum.</param>
    public static bool TryCorrect(Span<byte> content, uint stored, uint seed)
    {
        if (content.Length > BytesMax)
        {
            return false;
        }

        var difference = Crc32C.Of(content, seed) ^ stored;
        for (var bit = 0; bit < BitsPerByte; bit++)
        {
            // A CRC is linear: the flipped bit adds its own checksum, carried through the bytes that follow it.
            var effect = BitOperations.Crc32C(0, (byte)(1 << bit));
            for (var at = content.Length - 1; at >= 0; at--)
            {
                if (effect == difference)
                {
                    content[at] ^= (byte)(1 << bit);
                    return true;
                }

                effect = BitOperations.Crc32C(effect, (byte)0);
            }
        }

        return BitOperations.PopCount(difference) == 1;
    }
}
