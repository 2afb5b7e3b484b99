using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace TimeMachine.Chaos;

/// <summary>A reader's terminal: runs commands in bash, with a cluster of the scripts on ports of its own.</summary>
/// <param name="root">The repository.</param>
/// <param name="directory">The working directory, which gets the cluster's <c>data</c>.</param>
internal sealed partial class ManualShell(string root, string directory)
{
    private const string Node = "127.0.0.1:22001";
    private const string Recipient = "127.0.0.1:22900";
    private const string HeadersFile = "response-headers";

    private const string Prelude = $$"""
        exec 2>&1
        set -e
        tm() { TIME_MACHINE_URLS=http://{{Node}} TIME_MACHINE_KEY=$(< data/key) "$DEPLOY/tm" "$@"; }
        curl() { command curl --silent --show-error --dump-header {{HeadersFile}} -H @data/key "$@"; }

        """;

    /// <summary>Replaces the addresses of the pages. All webhooks go to the recipient that the demo starts.</summary>
    private static readonly (string Written, string Run)[] Replacements =
    [
        ("localhost:8001", Node), ("https://shop.example", $"http://{Recipient}"), ("127.0.0.1:9000", Recipient),
        ("127.0.0.1:9100", Recipient), ("localhost:5000", Recipient), ("tm listen ", "tm listen --port 22901 "),
        ("./build-report", "true"), (" -H \"Authorization: Bearer $TIME_MACHINE_KEY\"", ""),
        (" -H @data/key", ""), ("create-cluster.sh ", "create-cluster.sh --no-build "), ("deploy/tm ", "tm "),
        ("deploy/", "\"$DEPLOY\"/"),
    ];

    /// <summary>The HTTP status that the last command got from <c>curl</c>; null if it got none.</summary>
    public int? HttpStatus => File.Exists(HeadersPath) && File.ReadAllText(HeadersPath).Split(' ') is [_, var code, ..]
        ? int.Parse(code, CultureInfo.InvariantCulture)
        : null;

    private string HeadersPath => Path.Combine(directory, HeadersFile);

    /// <summary>Runs a command, and kills it when its time is over.</summary>
    /// <returns>Its exit status, or null if it was killed, and all that it printed.</returns>
    /// <exception cref="InvalidDataException">The command has an address outside this run.</exception>
    public async Task<(int? Status, string Output)> RunAsync(string command, TimeSpan limit)
    {
        File.Delete(HeadersPath);
        using var bash = Process.Start(StartOf(Localize(command)))
            ?? throw new InvalidOperationException("bash did not start");
        bash.StandardInput.Close();
        var output = bash.StandardOutput.ReadToEndAsync();
        try
        {
            await bash.WaitForExitAsync().WaitAsync(limit);
            return (bash.ExitCode, await output);
        }
        catch (TimeoutException)
        {
            bash.Kill(entireProcessTree: true);
            return (null, await output);
        }
    }

    private static string Localize(string command)
    {
        var local = Replacements.Aggregate(
            command, static (text, pair) => text.Replace(pair.Written, pair.Run, StringComparison.Ordinal));
        var isRequest = local.StartsWith("curl ", StringComparison.Ordinal);
        return Address().Matches(local).All(static found => found.Value is Node or Recipient)
            && (!isRequest || local.Contains(Node, StringComparison.Ordinal))
            ? local
            : throw new InvalidDataException($"'{command}' has an address for which this run has no replacement.");
    }

    private ProcessStartInfo StartOf(string command)
    {
        var start = new ProcessStartInfo("bash", ["-c", Prelude + command])
        {
            WorkingDirectory = directory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };

        // The user's variables, profiles and proxy could lead to a real cluster.
        var variables = start.Environment;
        variables.Keys.Where(static name => OwnVariable().IsMatch(name)).ToList()
            .ForEach(name => variables.Remove(name));
        variables["no_proxy"] = "127.0.0.1";
        variables["DEPLOY"] = Path.Combine(root, "deploy");
        variables["TIME_MACHINE_PROFILES"] = Path.Combine(directory, "profiles.json");
        variables["TIME_MACHINE_DATA"] = Path.Combine(directory, "data");
        variables["TIME_MACHINE_REST_PORT"] = Node.Split(':')[1];
        variables["TIME_MACHINE_SILO_PORT"] = "22101";
        variables["TIME_MACHINE_GATEWAY_PORT"] = "22201";
        variables["TIME_MACHINE_RECIPIENT_PORT"] = Recipient.Split(':')[1];
        return start;
    }

    [GeneratedRegex(@"(?<=://)[^/\s""']+|(localhost|\d+(\.\d+){3})(:\d+)?")]
    private static partial Regex Address();

    [GeneratedRegex("^TIME_?MACHINE_", RegexOptions.IgnoreCase)]
    private static partial Regex OwnVariable();
}
