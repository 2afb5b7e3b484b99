using System.Text;

namespace TimeMachine.Api.Http;

/// <summary>Decodes Content-Length. Kestrel accepts a sign before the digits. A proxy that does not would disagree
/// about where the request ends.</summary>
internal sealed class DigitsOnly : Encoding
{
    /// <summary>Replaces a byte that is not a digit, so that Kestrel refuses the request.</summary>
    private const char Refused = 'x';

    public static DigitsOnly Instance { get; } = new();

    public override int GetByteCount(char[] chars, int index, int count) => count;

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        ASCII.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetCharCount(byte[] bytes, int index, int count) => count;

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
    {
        for (var i = 0; i < byteCount; i++)
        {
            var letter = (char)bytes[byteIndex + i];
            chars[charIndex + i] = char.IsAsciiDigit(letter) ? letter : Refused;
        }

        return byteCount;
    }

    public override int GetMaxByteCount(int charCount) => charCount;

    public override int GetMaxCharCount(int byteCount) => byteCount;
}
