using System.Text;

namespace TimeMachine.Cli.Files;

/// <summary>Reads a text. It refuses an invalid byte and a record that is too long, and names their line.</summary>
internal sealed class StrictReader : TextReader
{
    private const int BlockChars = 16 * 1024;

    /// <summary>Replaces an invalid byte, so that its line is known. It is no character of any text.</summary>
    private const char Substitute = '\uFFFF';

    private readonly Encoding _encoding;
    private readonly StreamReader _text;
    private readonly string _advice;
    private readonly char[] _chars = new char[BlockChars];
    private int _position;
    private int _length;
    private int _recordChars;
    private int _recordLine = 1;
    private int _decodedLine = 1;
    private char _lastDecoded;

    /// <param name="stream">The bytes. It stays open.</param>
    /// <param name="encoding">The encoding of a text without a byte order mark.</param>
    /// <param name="advice">What the user can do about an invalid byte.</param>
    public StrictReader(Stream stream, Encoding encoding, string advice)
    {
        _encoding = (Encoding)encoding.Clone();
        _encoding.DecoderFallback = new DecoderReplacementFallback($"{Substitute}");
        _text = new StreamReader(stream, _encoding, detectEncodingFromByteOrderMarks: true, leaveOpen: true);
        _advice = advice;
    }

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

    protected override void Dispose(bool disposing)
    {
        _text.Dispose();
        base.Dispose(disposing);
    }

    private bool Fill()
    {
        (_position, _length) = (0, _text.ReadBlock(_chars));
        if (_length > 0 && _recordChars > RecordMebiCharsMax * FileLimits.Mebi)
        {
            throw new InvalidDataException($"line {_recordLine}: The entry that begins here is longer than "
                + $"{RecordMebiCharsMax} MiB. {LengthAdvice}");
        }

        _recordChars += _length;
        Check(_chars.AsSpan(0, _length));
        return _length > 0;
    }

    private void Check(ReadOnlySpan<char> block)
    {
        if (_decodedLine == 1 && block.IndexOfAny('\0', '\r', '\n') is >= 0 and var end && block[end] == '\0')
        {
            throw new FormatException("The input is not text, or is UTF-16 without a byte order mark. "
                + "Save a workbook as CSV, unpack an archive, and save a text as UTF-8.");
        }

        // The encoding that a byte order mark selects has the default replacement.
        var invalid = ReferenceEquals(_text.CurrentEncoding, _encoding) ? Substitute : '\uFFFD';
        foreach (var character in block)
        {
            if (character == invalid)
            {
                var name = _text.CurrentEncoding.WebName.ToUpperInvariant();
                var other = invalid == Substitute ? "" : ", or has the replacement character U+FFFD";
                throw new FormatException($"line {_decodedLine}: The input is not {name}{other}. {_advice}");
            }

            _decodedLine += character == '\r' || (character == '\n' && _lastDecoded != '\r') ? 1 : 0;
            _lastDecoded = character;
        }
    }
}
