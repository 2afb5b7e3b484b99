using System.CommandLine;
using TimeMachine.Cli;
using TimeMachine.Cli.Shell;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary><c>tm</c> takes the words of the console, and the states as its JSON shows them.</summary>
public sealed class WordTests
{
    [Theory]
    [InlineData("job list s c", "--state running", "--state claimed", "state=claimed")]
    [InlineData("job search s", "--state dead,succeeded", "--state dead,delivered", "state=dead,delivered")]
    [InlineData("events s --once", "--state running,dead", "--state claimed,dead", "state=claimed,dead")]
    public async Task A_word_and_its_name_in_JSON_send_the_same(string line, string word, string name, string sent)
    {
        var request = await FirstRequestAsync($"{line} {word}");

        Assert.Contains(sent, request, StringComparison.Ordinal);
        Assert.Equal(request, await FirstRequestAsync($"{line} {name}"));
    }

    [Theory]
    [InlineData("job create s c --route r --in 1s --data 7", "\"meta\":7")]
    [InlineData("schedule update s c a --reset data", "\"meta\":{}")]
    [InlineData("route update s r --keep-succeeded", "\"keep_delivered\":true")]
    [InlineData("route update s r --reset keep-succeeded", "\"keep_delivered\":null")]
    public async Task An_option_sets_its_field_of_the_REST_interface(string line, string sent) =>
        Assert.Contains(sent, await FirstRequestAsync(line), StringComparison.Ordinal);

    [Fact]
    public async Task No_help_has_a_name_of_the_JSON()
    {
        using var tm = new TmShell();
        using var session = new Session(new Terminal(TextReader.Null, TextWriter.Null, TextWriter.Null, _ => null));

        foreach (var command in PathsOf(Tm.CreateRoot(session), ""))
        {
            // The examples of an import show the fields of a file, which have the names of the REST interface.
            Assert.DoesNotMatch(
                @"(?<![""=;])\bmeta\b|claimed|delivered|its place", await tm.OutputAsync($"{command} --help".Trim()));
        }
    }

    private static IEnumerable<string> PathsOf(Command command, string path) =>
        command.Subcommands.SelectMany(child => PathsOf(child, $"{path} {child.Name}")).Prepend(path);

    private static async Task<string> FirstRequestAsync(string line)
    {
        var node = new Recorder();
        using var tm = new TmShell { Handler = node };
        await tm.RunAsync(line);
        return node.Requests[0];
    }

    /// <summary>Is alive, but refuses each request, so that the command ends.</summary>
    private sealed class Recorder : HttpMessageHandler
    {
        public List<string> Requests { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken token)
        {
            if (request.RequestUri!.AbsolutePath == "/livez")
            {
                return new() { Content = new StringContent("""{"status":"ok"}""") };
            }

            var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(token);
            Requests.Add(Uri.UnescapeDataString(request.RequestUri.PathAndQuery) + body);
            return new(System.Net.HttpStatusCode.BadRequest);
        }
    }
}
