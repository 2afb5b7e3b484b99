using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using TimeMachine.Api.Json;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Api.Tests.Documents;

/// <summary>The commands of the pages about REST do what these say.</summary>
public sealed partial class ManualTests
{
    [Fact]
    public async Task Every_command_of_the_manual_is_answered_as_it_says()
    {
        await using var host = await ApiHost.StartEmptyAsync();
        var manual = await ReadAsync("jobs.md", "routes.md", "databases.md", "rest.md", "flow.md");
        var examples = Example().Matches(manual);
        var values = new ExampleValues();

        foreach (Match example in examples)
        {
            var command = values.ForNode(CurlCommand.Parse(example.Groups["command"].Value));
            var answer = await host.SendAsync(command.Method, command.Path, command.Body, [.. command.Headers]);

            Assert.Equal(int.Parse(example.Groups["status"].Value, CultureInfo.InvariantCulture), answer.Status);
            var expected = JsonNode.Parse(example.Groups["answer"].Value);
            var actual = values.ForManual(answer.Json, expected);
            Assert.True(JsonNode.DeepEquals(expected, actual), $"{command}\n{answer.Text}");
        }

        Assert.Equal(CommandLine().Count(manual), examples.Count);
        Assert.InRange(examples.Count, 12, 100);
    }

    [Fact]
    public async Task The_commands_of_the_readme_make_a_route_and_a_job()
    {
        await using var host = await ApiHost.StartEmptyAsync();
        var commands = await CurlCommand.OfReadmeAsync(Repository.Root);

        foreach (var command in commands)
        {
            var answer = await host.SendAsync(command.Method, command.Path, command.Body, [.. command.Headers]);

            Assert.True(answer.Status == 201, $"{command}\n{answer.Text}");
        }

        Assert.Equal(["PUT", "POST"], commands.Select(command => command.Method));
    }

    [Fact]
    public async Task The_manual_has_every_state_and_every_reason_of_a_failed_attempt()
    {
        var manual = await ReadAsync("jobs.md", "troubleshooting.md");
        var reasons = Enum.GetValues<AttemptError>().Where(reason => reason != AttemptError.None)
            .Select(AttemptErrorText.Of);

        var missing = reasons.Concat(JobStateConverter.Words.Values)
            .Where(word => !manual.Contains($"`{word}`", StringComparison.Ordinal));

        Assert.Empty(missing);
    }

    /// <summary>The manual leaves the fields to the generated reference.</summary>
    [Theory]
    [InlineData("JobSpec")]
    [InlineData("Job")]
    [InlineData("Attempt")]
    [InlineData("RouteSpec")]
    public void The_reference_describes_every_field(string schema)
    {
        var golden = File.ReadAllText(Path.Combine(Repository.Root, "Api", "Documents", "openapi.golden.json"));

        var fields = JsonNode.Parse(golden)!["components"]!["schemas"]![schema]!["properties"]!.AsObject();

        Assert.NotEmpty(fields);
        Assert.DoesNotContain(fields, field => field.Value!["description"] is null);
    }

    private static async Task<string> ReadAsync(params string[] pages) => string.Concat(await Task.WhenAll(
        pages.Select(page => File.ReadAllTextAsync(
            Path.Combine(Repository.Root, "docs", page), TestContext.Current.CancellationToken))));

    [GeneratedRegex(@"```\n(?<command>curl [^`]*)```\n\n```json (?<status>\d+)\n(?<answer>[^`]*)```")]
    private static partial Regex Example();

    [GeneratedRegex("^curl ", RegexOptions.Multiline)]
    private static partial Regex CommandLine();
}
