using System.Globalization;
using System.Text.RegularExpressions;
using TimeMachine.Chaos.Tests;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Documents;

/// <summary>A recipient of the tutorial, started by the command that the tutorial names.</summary>
internal sealed partial class TutorialRecipient : IDisposable
{
    private readonly ChildProcess _process;

    private TutorialRecipient(ChildProcess process, int port, string secret)
    {
        _process = process;
        Url = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}/carts");
        Secret = secret;
    }

    public string Url { get; }

    public string Secret { get; }

    /// <summary>The reminders that it has printed.</summary>
    public IEnumerable<string> Reminders => _process.Output.Split('\n')
        .Where(line => line.StartsWith("remind ", StringComparison.Ordinal));

    /// <summary>Starts the recipient that this program runs. Without the program the test is skipped.</summary>
    public static async Task<TutorialRecipient> StartAsync(string tutorial, string program)
    {
        var command = Command().Matches(tutorial).Single(match => match.Groups["program"].Value == program);
        Programs.Require(program);
        if (program == "node")
        {
            Programs.RequireTypeScriptClient();
        }

        var (port, secret) = (FreePorts.First(), command.Groups["secret"].Value);
        var variables = new Dictionary<string, string>
        {
            ["WEBHOOK_SECRET"] = secret,
            ["PORT"] = port.ToString(CultureInfo.InvariantCulture),
        };
        var file = Path.Combine(Repository.Root, command.Groups["file"].Value);
        string[] args = [program == "dotnet" ? Programs.Built(Path.GetFileNameWithoutExtension(file)) : file];
        var recipient = new TutorialRecipient(new ChildProcess(program, args, variables), port, secret);
        await recipient._process.WaitForOutputAsync("listening on ");
        return recipient;
    }

    public Task WaitForReminderAsync(string customer) => _process.WaitForOutputAsync($"remind {customer} of cart");

    public void Dispose() => _process.Dispose();

    [GeneratedRegex("`WEBHOOK_SECRET=(?<secret>[^ ]+) (?<program>[a-z0-9]+)( run --project)? (?<file>[^`]+)`")]
    private static partial Regex Command();
}
