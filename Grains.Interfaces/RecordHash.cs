using System.Globalization;
using System.IO.Hashing;
using System.Text;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The hash in the records of declarations.</summary>
/// <remarks>It is here because the test server packs the REST front, which must not need a newer patch of the hashing
/// library than an application has.</remarks>
public static class RecordHash
{
    /// <summary>Returns the XXH64 of a text in UTF-8, in hexadecimal.</summary>
    public static string Of(string text) =>
        XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(text)).ToString("x", CultureInfo.InvariantCulture);
}
