using System.Text.RegularExpressions;
using TimeMachine.Cli;
using TimeMachine.Cli.Shell;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>Runs <c>tm</c> in this process, with its own variables and profiles.</summary>
internal sealed partial class TmShell : IDisposable
{
    public TmShell(Uri? cluster = null)
    {
        Variables["TIME_MACHINE_PROFILES"] = Path.Combine(Directory, "profiles.json");
        Variables["TIME_MACHINE_URLS"] = cluster?.ToString();

        // The temporary directory may be a tmpfs, or a container's layer.
        Variables["DOTNET_ENVIRONMENT"] = "Development";
    }

    public string Directory { get; } = System.IO.Directory.CreateTempSubdirectory("time-machine-tm-").FullName;

    public Dictionary<string, string?> Variables { get; } = [];

    public HttpMessageHandler? Handler { get; init; }

    /// <summary>The width of the terminal; null for a pipe.</summary>
    public int? Width { get; set; }

    public long MemoryBytes { get; set; } = 4L << 30;

    /// <summary>With a fake clock, <c>--retry-for</c> keeps its default.</summary>
    public TimeProvider? RetryClock { get; init; }

    /// <summary>Runs a command line without its first word. Single quotes join words, and ~ is the directory.</summary>
    /// <param name="line">The command line.</param>
    /// <param name="typed">What a person types; null if the standard input is not a terminal.</param>
    /// <param name="interrupt">Stands for Ctrl+C.</param>
    public Task<TmResult> RunAsync(string line, string? typed = null, CancellationTokenSource? interrupt = null) =>
        RunAsync(WordsOf(line), typed, interrupt);

    public async Task<TmResult> RunAsync(
        string[] words, string? typed = null, CancellationTokenSource? interrupt = null)
    {
        using StringWriter output = new() { NewLine = "\n" }, errors = new() { NewLine = "\n" };
        var terminal = new Terminal(new StringReader(typed ?? ""), output, errors, Variables.GetValueOrDefault)
        {
            InBytes = new MemoryStream(Input.Utf8.GetBytes(typed ?? "")),
            IsInteractive = typed is not null,
            Handler = Handler,
            Width = Width,
            MemoryBytes = MemoryBytes,
            RetryClock = RetryClock ?? TimeProvider.System,
        };
        var token = interrupt?.Token ?? TestContext.Current.CancellationToken;
        var status = await Tm.RunAsync(WithPatience([.. words]), terminal, token);
        return new TmResult(status, output.ToString(), errors.ToString());
    }

    /// <summary>Starts a command line in another process, for tests of signals and of the real environment.</summary>
    public ChildProcess Start(string line, params (string Name, string Value)[] variables) => new(
        "dotnet",
        [Path.Combine(AppContext.BaseDirectory, "TimeMachine.Cli.dll"), .. WithPatience([.. WordsOf(line)])],
        Variables.Select(static one => (one.Key, one.Value ?? "")).Concat(variables).ToDictionary());

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public async Task<string> OutputAsync(string line)
    {
        var result = await RunAsync(line);
        Assert.True(result.Status == 0, $"{line}\n{result}");
        return result.Output;
    }

    public void Dispose()
    {
        Handler?.Dispose();
        System.IO.Directory.Delete(Directory, recursive: true);
    }

    private string[] WordsOf(string line) =>
    [
        .. Word().Matches(line.Replace("~", Directory, StringComparison.Ordinal))
            .Select(static word => word.Value.Trim('\'')),
    ];

    private List<string> WithPatience(List<string> words)
    {
        // A busy machine must not turn a delay into a failure.
        var isSettled = RetryClock is not null || words.Contains("--retry-for") || words is [['[', ..], ..];
        string[] patience = isSettled ? [] : ["--retry-for", "5m"];
        words.InsertRange(words.IndexOf("--") is >= 0 and var end ? end : words.Count, patience);
        return words;
    }

    [GeneratedRegex(@"'[^']*'|[^\s\\]+")]
    private static partial Regex Word();
}

internal sealed record TmResult(int Status, string Output, string Errors);
