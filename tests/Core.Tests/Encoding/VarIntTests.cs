using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Tests.Encoding;

/// <summary>Each case runs with and without room for a whole word, because those take different paths.</summary>
public sealed class VarIntTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(16)]
    public void A_number_of_any_length_has_the_bytes_of_the_framework(int spareBytes)
    {
        var draws = new SplitMix64(1);
        var values = Enumerable.Range(0, 64)
            .SelectMany(bits => new[] { 1UL << bits, (1UL << bits) - 1, draws.Next() >> bits, ulong.MaxValue });
        foreach (var value in values)
        {
            using var expected = new MemoryStream();
            using var oracle = new BinaryWriter(expected);
            oracle.Write7BitEncodedInt64((long)value);
            var writer = new ByteWriter(spareBytes);

            writer.VarU64(value);
            var reader = new ByteReader([.. writer.Written, .. Enumerable.Repeat((byte)0xFF, spareBytes)]);

            Assert.Equal(expected.ToArray(), writer.Written);
            Assert.Equal((value, spareBytes, false), (reader.VarU64(), reader.Remaining, reader.Failed));
        }
    }

    [Theory]
    [InlineData("8000")]
    [InlineData("8000000000000000")]
    [InlineData("ffffffffffffff00")]
    [InlineData("ffffffffffffffff")]
    [InlineData("ffffffffffffffffff02")]
    public void A_padded_cut_or_oversized_number_is_refused(string hex)
    {
        var reader = new ByteReader(Convert.FromHexString(hex));

        Assert.Equal((0UL, true), (reader.VarU64(), reader.Failed));
    }
}
