using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Tests.Encoding;

public sealed class FlippedBitTests
{
    private const uint Seed = 9;
    private static readonly byte[] Original = [.. Enumerable.Range(0, 67).Select(static at => (byte)(at * 31))];
    private static readonly uint Stored = Crc32C.Of(Original, Seed);

    [Fact]
    public void Each_single_flipped_bit_is_corrected()
    {
        for (var bit = 0; bit < Original.Length * 8; bit++)
        {
            var bytes = WithFlips(bit);

            Assert.True(FlippedBit.TryCorrect(bytes, Stored, Seed));
            Assert.Equal(Original, bytes);
        }
    }

    [Fact]
    public void A_flipped_bit_of_the_checksum_leaves_the_content_as_it_is()
    {
        var bytes = WithFlips();

        Assert.True(FlippedBit.TryCorrect(bytes, Stored ^ 0x400, Seed));
        Assert.Equal(Original, bytes);
    }

    [Fact]
    public void Two_flipped_bits_are_never_taken_for_one()
    {
        for (var bit = 1; bit < Original.Length * 8; bit++)
        {
            var bytes = WithFlips(0, bit);

            Assert.False(FlippedBit.TryCorrect(bytes, Stored, Seed));
            Assert.Equal(WithFlips(0, bit), bytes);
        }
    }

    private static byte[] WithFlips(params int[] bits)
    {
        var bytes = Original.ToArray();
        Array.ForEach(bits, bit => bytes[bit / 8] ^= (byte)(1 << (bit % 8)));
        return bytes;
    }
}
