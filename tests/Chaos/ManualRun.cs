using System.CommandLine;
using System.Text.Json.Nodes;
using TimeMachine.Cli;
using TimeMachine.Cli.Shell;

namespace TimeMachine.Chaos;

/// <summary>Runs the commands of the user manual against real nodes, in the order in which a reader meets them.
/// </summary>
internal sealed class ManualRun(ManualShell shell, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "manual";

    private const string StopCommand = "deploy/stop-cluster.sh";

    private static readonly TimeSpan CommandTimeMax = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan EndlessTime = TimeSpan.FromSeconds(20);

    /// <summary>The fields whose values the cluster chooses, and which a later command may use.</summary>
    private static readonly string[] ChosenFields = ["id", "version"];

    private readonly Dictionary<string, string> _actualValues = [];
    private readonly Report _report = new(Name);

    /// <summary>Starts the cluster, runs all commands, and stops it.</summary>
    /// <returns>Whether each command succeeded.</returns>
    public static async Task<bool> RunAsync(string directory, TextWriter output)
    {
        var root = FindRoot();
        var commands = ManualPages.Read(root);
        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }

        var run = new ManualRun(new ManualShell(root, Directory.CreateDirectory(directory).FullName), output);
        try
        {
            if (await run.CheckAsync(new(Name, "deploy/create-cluster.sh 3")))
            {
                await run.CheckAllAsync(commands);
            }
        }
        finally
        {
            await run.CheckAsync(new(Name, StopCommand));
        }

        return await run._report.WriteAsync(output);
    }

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "TimeMachine.sln")))
        {
            folder = folder.Parent ?? throw new InvalidOperationException("This run needs the repository.");
        }

        return folder.FullName;
    }

    /// <summary>Whether a text only names a command or an option that exists, as in "use <c>tm route</c>".</summary>
    private static bool IsName(Command tm, string text)
    {
        Command? command = tm;
        foreach (var word in text.Split(' ')[1..])
        {
            command = command?.Options.Any(option => option.Name == word) == true
                ? command
                : command?.Subcommands.FirstOrDefault(child => child.Name == word);
        }

        return command is not null;
    }

    private async Task CheckAllAsync(List<ManualCommand> commands)
    {
        using var session = new Session(Terminal.OfProcess());
        var tm = Tm.CreateRoot(session);
        var complete = commands.FindAll(command => !command.IsInline || command.IsCurl || !IsName(tm, command.Text));
        var toParse = complete.FindAll(static command => command.CanOnlyBeParsed);
        var toRun = complete.FindAll(static command => !command.CanOnlyBeParsed);
        foreach (var command in toParse)
        {
            var errors = tm.Parse(command.Text["tm ".Length..]).Errors;
            _report.Require(errors.Count == 0, $"{command} ({string.Join(' ', errors)})");
        }

        foreach (var page in toRun.GroupBy(static command => command.Page))
        {
            await CheckPageAsync([.. page]);
        }

        var requestCount = toRun.Count(static command => command.IsCurl);
        _report.Require(requestCount > 0, "the pages have no requests");
        _report.Say($"{toRun.Count} commands were run, {requestCount} of them with curl");
        _report.Say($"{toParse.Count} commands with placeholders or for damaged nodes were only parsed");
        _report.Say($"{commands.Count - complete.Count} names of commands within sentences exist in tm");
    }

    private async Task CheckPageAsync(List<ManualCommand> commands)
    {
        foreach (var command in commands)
        {
            await CheckAsync(command);
        }

        // A page that replaces the cluster also stops the demo's recipient, which later pages need.
        if (commands.Exists(static command => command.Text == StopCommand))
        {
            await CheckAsync(new(Name, "deploy/demo.sh"));
        }
    }

    private async Task<bool> CheckAsync(ManualCommand command)
    {
        var text = _actualValues.Aggregate(
            command.Text, static (text, pair) => text.Replace(pair.Key, pair.Value, StringComparison.Ordinal));
        var (status, printed) = await shell.RunAsync(text, command.IsEndless ? EndlessTime : CommandTimeMax);
        var http = shell.HttpStatus;
        var isGood = status == (command.IsEndless ? null : 0)
            && (!command.IsCurl || (command.Status is null ? http is >= 200 and < 300 : http == command.Status));

        _report.Require(isGood, command.ToString());
        await output.WriteLineAsync(
            isGood ? $"ok     {command}" : $"FAILED {command}\nexit status {status}, HTTP status {http}\n{printed}");
        if (isGood && command.Response is not null)
        {
            RememberValues(JsonNode.Parse(command.Response)!, JsonNode.Parse(printed)!);
        }

        return isGood;
    }

    // A reader copies ids and versions from the responses, so later commands get the values of this cluster.
    private void RememberValues(JsonNode shown, JsonNode actual)
    {
        foreach (var field in ChosenFields)
        {
            if (shown[field] is { } written && actual[field] is { } chosen)
            {
                _actualValues[written.ToString()] = chosen.ToString();
            }
        }
    }
}
