namespace TimeMachine.Cli.Shell;

/// <summary>The surroundings of one run of <c>tm</c>. Tests replace them.</summary>
internal sealed record Terminal(TextReader In, TextWriter Out, TextWriter Error, Func<string, string?> Variable)
{
    /// <summary>Whether a person can respond to questions.</summary>
    public bool IsInteractive { get; init; }

    public bool ShowsProgressBars { get; init; }

    /// <summary>Null for the network.</summary>
    public HttpMessageHandler? Handler { get; init; }

    public static Terminal OfProcess() => new(
        Console.IsInputRedirected ? new StreamReader(Console.OpenStandardInput(), Input.Utf8) : Console.In,
        Console.Out,
        Console.Error,
        static name => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null)
    {
        IsInteractive = !Console.IsInputRedirected,
        ShowsProgressBars = !Console.IsErrorRedirected,
    };
}
