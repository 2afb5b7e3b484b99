using System.Text;

namespace TimeMachine.Cli.Shell;

/// <summary>The surroundings of one run of <c>tm</c>. Tests replace them.</summary>
internal sealed record Terminal(TextReader In, TextWriter Out, TextWriter Error, Func<string, string?> Variable)
{
    private const int DefaultWidth = 80;

    /// <summary>The standard input as a file, in any encoding. <see cref="In"/> is for questions.</summary>
    public Stream InBytes { get; init; } = Stream.Null;

    /// <summary>Whether a person can respond to questions.</summary>
    public bool IsInteractive { get; init; }

    public bool ShowsProgressBars { get; init; }

    /// <summary>The number of columns of the screen; null if the output goes to a pipe or a file.</summary>
    public int? Width { get; init; }

    /// <summary>Null for the network.</summary>
    public HttpMessageHandler? Handler { get; init; }

    /// <summary>Canceled when a signal ends the process at once. Its callbacks run before that.</summary>
    public CancellationToken Aborted { get; init; }

    /// <summary>The memory that the heap may take. In a container, it is three quarters of the limit.</summary>
    public long MemoryBytes { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public TimeProvider RetryClock { get; init; } = TimeProvider.System;

    public static Terminal OfProcess() => new(
        Console.IsInputRedirected ? new StreamReader(Console.OpenStandardInput(), Input.Utf8) : Console.In,
        Console.IsOutputRedirected ? Utf8Output() : Console.Out,
        Console.Error,
        static name => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null)
    {
        InBytes = Console.OpenStandardInput(),
        IsInteractive = !Console.IsInputRedirected,
        ShowsProgressBars = !Console.IsErrorRedirected,
        Width = Console.IsOutputRedirected ? null : Console.WindowWidth is > 0 and var width ? width : DefaultWidth,
    };

    /// <summary>A legacy code page of the console would put question marks into a file.</summary>
    private static TextWriter Utf8Output() => TextWriter.Synchronized(
        new StreamWriter(Console.OpenStandardOutput(), new UTF8Encoding(false)) { AutoFlush = true });
}
