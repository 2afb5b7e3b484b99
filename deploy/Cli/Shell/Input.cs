using System.Runtime.ExceptionServices;
using System.Text;

namespace TimeMachine.Cli.Shell;

/// <summary>Reads files and the standard input.</summary>
internal static class Input
{
    /// <summary>It throws for invalid bytes. The default would replace them, and so change the user's data.</summary>
    public static Encoding Utf8 { get; } = new UTF8Encoding(false, throwOnInvalidBytes: true);

    /// <summary>Returns a text. For <c>@file</c> it returns the file's content, and for <c>@-</c> the standard input.
    /// </summary>
    public static string TextOf(string text, Session session) =>
        text is ['@', .. var path] ? Read(session, path, static reader => reader.ReadToEnd()) : text;

    public static string? ReadLine(Session session) => Read(session, "-", static reader => reader.ReadLine());

    /// <summary>Reads a file, or the standard input for <c>-</c>. A read of a pipe or a terminal cannot be canceled.
    /// So it runs on another thread, which is left behind after Ctrl+C.</summary>
    /// <exception cref="FormatException">The file does not exist, or is not UTF-8.</exception>
    public static T Read<T>(Session session, string path, Func<TextReader, T> read)
    {
        if (path != "-" && !File.Exists(path))
        {
            throw new FormatException($"There is no file '{path}'.");
        }

        var (result, failure) = (default(T), (ExceptionDispatchInfo?)null);
        var thread = new Thread(Run) { IsBackground = true };
        thread.Start();
        while (!thread.Join(TimeSpan.FromMilliseconds(50)))
        {
            session.Token.ThrowIfCancellationRequested();
        }

        failure?.Throw();
        return result!;

        void Run()
        {
            try
            {
                using var file = path == "-" ? null : new StreamReader(path, Utf8);
                result = read(file ?? session.Terminal.In);
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                failure = ExceptionDispatchInfo.Capture(
                    error is DecoderFallbackException ? new FormatException("The input is not UTF-8.", error) : error);
            }
        }
    }
}
