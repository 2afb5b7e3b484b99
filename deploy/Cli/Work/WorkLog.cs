using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Cli.Work;

/// <summary>The standard error of <c>tm work</c>. A line about a job begins with the job and its attempt. Thread-safe.
/// </summary>
/// <param name="errors">The standard error.</param>
/// <param name="isVerbose">Whether it has details, and names the job in each line of a command too.</param>
internal sealed class WorkLog(TextWriter errors, bool isVerbose) : ILogger
{
    private readonly TextWriter _errors = TextWriter.Synchronized(errors);
    private readonly AsyncLocal<string?> _prefix = new();
    private readonly ConcurrentDictionary<string, bool> _written = new();

    /// <summary>Writes the first line of a message. The others repeat what a command has printed.</summary>
    public void Write(string text) =>
        Send($"{_prefix.Value}{Output.Printable(text.Split('\n')[0])}{Environment.NewLine}");

    /// <summary>Writes a constant message only the first time.</summary>
    public void WriteOnce(string text)
    {
        if (_written.TryAdd(text, true))
        {
            Write(text);
        }
    }

    public void Detail(string text)
    {
        if (isVerbose)
        {
            Write(text);
        }
    }

    /// <summary>Passes on a piece of a command's standard error.</summary>
    public void Pass(string piece, bool startsLine)
    {
        var prefix = isVerbose ? _prefix.Value : null;
        var inner = piece[..^1].Replace("\n", "\n" + prefix, StringComparison.Ordinal);
        Send($"{(startsLine ? prefix : null)}{inner}{piece[^1]}");
    }

    /// <summary>The scope ends with the asynchronous method that begins it.</summary>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
    {
        _prefix.Value = $"[{Output.Printable($"{state}")}] ";
        return null;
    }

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        // The formatted message would repeat the route, of which there is only one.
        var fields = state as IEnumerable<KeyValuePair<string, object?>> ?? [];
        Write(fields.FirstOrDefault(static one => one.Key == "Text").Value as string ?? formatter(state, exception));
    }

    private void Send(string text)
    {
        try
        {
            _errors.Write(text);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The terminal is closed, or the disk is full. The jobs must still be reported.
            return;
        }
    }
}
