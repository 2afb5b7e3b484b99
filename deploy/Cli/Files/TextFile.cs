using System.Text;
using Microsoft.AspNetCore.WebUtilities;

namespace TimeMachine.Cli.Files;

/// <summary>A file or the standard input, which can be read several times. A long pipe is copied to a temporary file.
/// </summary>
internal sealed class TextFile : IDisposable
{
    /// <summary>The limit of a job, a row or a line.</summary>
    public const int RecordMebiCharsMax = 4;

    private const int PipeBytesInMemoryMax = 1024 * 1024;

    private readonly FileStream? _file;
    private readonly Stream _bytes;
    private readonly Encoding _encoding;
    private readonly string _advice;

    /// <exception cref="FormatException">The file does not exist.</exception>
    public TextFile(Session session, string path, Option<Encoding?>? encoding = null)
    {
        Limits = new FileLimits(session.Terminal.MemoryBytes);
        _encoding = (encoding is null ? null : session.Get(encoding)) ?? Encoding.UTF8;
        _advice = "Save it as UTF-8." + (encoding is null
            ? ""
            : " If the whole file has another encoding, name it, such as --encoding windows-1252.");
        _file = path == "-" ? null
            : File.Exists(path) ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite)
            : throw new FormatException($"There is no file '{path}'.");
        _bytes = _file is { CanSeek: true } ? _file : new FileBufferingReadStream(
            _file ?? session.Terminal.InBytes, PipeBytesInMemoryMax, bufferLimit: null, Path.GetTempPath);
    }

    public FileLimits Limits { get; }

    public static Argument<string> PathArgument() =>
        new("file") { Description = "The file, or - for the standard input" };

    public static Option<Encoding?> EncodingOption() => new("--encoding")
    {
        Description = "The encoding of a file without a byte order mark, such as windows-1252. Default: UTF-8",
        HelpName = "name",
        CustomParser = Values.Parser(EncodingOf),
    };

    /// <summary>Reads from the start. An earlier reader must no longer be used.</summary>
    public StrictReader Read()
    {
        _bytes.Position = 0;
        return new StrictReader(_bytes, _encoding, _advice) { RecordMebiCharsMax = RecordMebiCharsMax };
    }

    /// <summary>Like <see cref="Read"/>, for a file whose whole text may be one record.</summary>
    public StrictReader ReadDocument()
    {
        _bytes.Position = 0;
        return new StrictReader(_bytes, _encoding, _advice)
        {
            RecordMebiCharsMax = Limits.MebiCharsMax,
            LengthAdvice = Limits.Advice,
        };
    }

    public string ReadAll()
    {
        using var reader = ReadDocument();
        return reader.ReadToEnd();
    }

    /// <summary>Returns the first characters that are not white space, which show the format.</summary>
    /// <exception cref="InvalidDataException">They belong to no format.</exception>
    public string ReadStart()
    {
        using var reader = Read();
        var start = "";
        while (start.Length < 3 && reader.Read() is >= 0 and var next)
        {
            start += char.IsWhiteSpace((char)next) ? "" : (char)next;
        }

        return start switch
        {
            "```" => throw new InvalidDataException("The file begins with ```. Remove the lines of this code fence."),
            ['/', '/' or '*', ..] =>
                throw new InvalidDataException("The file begins with a comment, which JSON does not allow."),
            _ => start,
        };
    }

    public void Dispose()
    {
        _bytes.Dispose();
        _file?.Dispose();
    }

    private static Encoding EncodingOf(string name)
    {
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new FormatException($"'{name}' is not known. Examples: utf-8, windows-1252, shift_jis.", error);
        }
    }
}
