using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

/// <summary>A route with credentials gets another address.</summary>
public sealed class MovedRouteTests(TutorialNode node) : FileTests(node)
{
    private const string Secret = "whsec_dHV0b3JpYWwtc2VjcmV0LTI0LWJ5dGVz";
    private const string Elsewhere = "http://127.0.0.1:19/";

    [Theory]
    [InlineData("apply", "", "headers and secrets.")]
    [InlineData("apply --dry-run", "", "headers and secrets.")]
    [InlineData("apply", "headers: []", "secrets.")]
    [InlineData("apply", "secrets: [], headers: [{name: X-Token}]", "headers.")]
    [InlineData("apply", $"secrets: [{Secret}, null], headers: []", "secrets.")]
    public async Task A_file_that_would_carry_them_to_another_origin_changes_nothing(
        string command, string fields, string carried)
    {
        await CreateAsync();

        var result = await RunAsync(command, FileOf(Elsewhere, fields));

        AssertRefused($"must not get the stored {carried}", result);
        Assert.Equal(["hook"], await ListAsync($"route list {Db}", "id"));
    }

    [Theory]
    [InlineData("http://127.0.0.1:9/other", "")]
    [InlineData(Elsewhere, "secrets: [], headers: []")]
    [InlineData(Elsewhere, $"secrets: [{Secret}], headers: [{{name: X-Token, value: b}}]")]
    public async Task A_file_may_keep_the_origin_or_replace_them(string url, string fields)
    {
        await CreateAsync();

        AssertDone(await RunAsync("apply", FileOf(url, fields)));
    }

    [Theory]
    [InlineData("update")]
    [InlineData("set")]
    public async Task The_refusal_of_a_command_names_the_options_that_remove_them(string command)
    {
        await CreateAsync();
        var line = $"route {command} {Db} hook --webhook-url {Elsewhere}";

        AssertRefused("--header none, --secret none", await Tm.RunAsync(line));
        AssertDone(await Tm.RunAsync(line + " --header none --secret none"));
    }

    private static string FileOf(string url, string fields) =>
        "databases:\n  $DB:\n    routes:\n      added: {type: pull}\n"
        + $"      hook: {{webhook_url: '{url}', {fields}}}\n";

    private Task<string> CreateAsync() => Tm.OutputAsync(
        $"route set {Db} hook --webhook-url http://127.0.0.1:9/ --header 'X-Token: a' --secret {Secret}");
}
