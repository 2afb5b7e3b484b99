using System.Text;

namespace TimeMachine.Cli.Files;

/// <summary>Decodes a text, and names the line of an invalid byte. A <see cref="StreamReader"/> would replace such a
/// byte after a byte order mark.</summary>
/// <param name="stream">The bytes. It stays open.</param>
/// <param name="fallback">The encoding of a text without a byte order mark. It must throw for invalid bytes.</param>
/// <param name="advice">What the user can do about an invalid byte.</param>
internal sealed class StrictReader(Stream stream, Encoding fallback, string advice) : TextReader
{
    private const int BlockBytes = 16 * 1024;
    private static readonly Encoding Utf16 = new UnicodeEncoding(false, true, true);
    private static readonly Encoding Utf16BigEndian = new UnicodeEncoding(true, true, true);

    private static readonly Encoding[] Marked =
    [
        new UTF8Encoding(true, true), new UTF32Encoding(false, true, true), new UTF32Encoding(true, true, true),
        Utf16, Utf16BigEndian,
    ];

    private readonly byte[] _bytes = new byte[BlockBytes];
    private readonly char[] _chars = new char[2 * BlockBytes];
    private Encoding _encoding = fallback;
    private Decoder? _decoder;
    private int _position;
    private int _length;
    private int _recordChars;
    private int _recordLine = 1;
    private int _decodedLine = 1;
    private char _lastDecoded;
    private bool _hasEnded;

    /// <summary>The longest record, in units of 2^20 characters. A longer one ends the reading.</summary>
    public int RecordMebiCharsMax { get; init; }

    /// <summary>What the user can do about a longer record.</summary>
    public string LengthAdvice { get; init; } = "A closing quote or bracket may be missing.";

    /// <summary>Starts counting the length of a record. Without a call, the whole text is one record.</summary>
    public void BeginRecord(int line) => (_recordChars, _recordLine) = (0, line);

    public override int Peek() => _position < _length || Fill() ? _chars[_position] : -1;

    public override int Read() => _position < _length || Fill() ? _chars[_position++] : -1;

    /// <summary>Returns the lines that are not blank. Joined files have byte order marks in the middle.</summary>
    public IEnumerable<(int Number, string Text)> Lines()
    {
        for (var number = 1; ReadLine()?.TrimStart('\uFEFF') is { } line; number++)
        {
            BeginRecord(number + 1);
            if (!string.IsNullOrWhiteSpace(line))
            {
                yield return (number, line);
            }
        }
    }

    private bool Fill()
    {
        if (_hasEnded)
        {
            return false;
        }

        if (_recordChars > RecordMebiCharsMax * FileLimits.Mebi)
        {
            throw new InvalidDataException($"line {_recordLine}: The entry that begins here is longer than "
                + $"{RecordMebiCharsMax} MiB. {LengthAdvice}");
        }

        var block = _bytes.AsSpan(0, stream.ReadAtLeast(_bytes, BlockBytes, throwOnEndOfStream: false));
        _hasEnded = block.Length < BlockBytes;
        if (_decoder is null)
        {
            _encoding = EncodingOf(block) ?? _encoding;
            _decoder = _encoding.GetDecoder();
            if (block.StartsWith(_encoding.Preamble))
            {
                block = block[_encoding.Preamble.Length..];
            }
        }

        (_position, _length) = (0, Decode(block));
        _recordChars += _length;
        CountLines(_chars.AsSpan(0, _length));
        return _length > 0;
    }

    private int Decode(ReadOnlySpan<byte> block)
    {
        try
        {
            return _decoder!.GetChars(block, _chars, flush: _hasEnded);
        }
        catch (DecoderFallbackException error)
        {
            var tolerant = (Encoding)_encoding.Clone();
            tolerant.DecoderFallback = DecoderFallback.ReplacementFallback;
            CountLines(tolerant.GetString(block[..Math.Clamp(error.Index, 0, block.Length)]));
            throw new FormatException(
                $"line {_decodedLine}: The input is not {_encoding.WebName.ToUpperInvariant()}. {advice}", error);
        }
    }

    private void CountLines(ReadOnlySpan<char> text)
    {
        foreach (var character in text)
        {
            _decodedLine += character == '\r' || (character == '\n' && _lastDecoded != '\r') ? 1 : 0;
            _lastDecoded = character;
        }
    }

    private static Encoding? EncodingOf(ReadOnlySpan<byte> start)
    {
        foreach (var encoding in Marked)
        {
            if (start.StartsWith(encoding.Preamble))
            {
                return encoding;
            }
        }

        return start switch
        {
            [0x50, 0x4B, 3, 4, ..] or [0xD0, 0xCF, 0x11, 0xE0, ..] =>
                throw new FormatException("The input is a workbook or a ZIP archive. Save the sheet as CSV."),
            [0x1F, 0x8B, ..] => throw new FormatException("The input is compressed with gzip. Unpack it first."),
            [not 0, 0, not 0, 0, ..] => Utf16,
            [0, not 0, 0, not 0, ..] => Utf16BigEndian,
            _ => null,
        };
    }
}
