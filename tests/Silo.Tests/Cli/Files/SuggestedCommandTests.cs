using System.Diagnostics;
using System.Net;
using TimeMachine.Silo.Tests.Documents;
using static System.StringComparison;

namespace TimeMachine.Silo.Tests.Cli.Files;

/// <summary>Pastes a command that <c>tm</c> has suggested into bash.</summary>
[Extended]
public sealed class SuggestedCommandTests(TutorialNode node) : FileTests(node)
{
    [Theory]
    [InlineData("x;echo other")]
    [InlineData("x 7")]
    [InlineData("x'\"$HOME\\`")]
    [InlineData("x{,}*")]
    [InlineData("x\u200B")]
    [InlineData("--all")]
    [InlineData("cancel")]
    public async Task The_command_for_a_job_in_doubt_cancels_only_that_job(string id)
    {
        Suite.Require(OperatingSystem.IsLinux(), "bash");
        await CreateRouteAsync();
        foreach (var name in (string[])["x", id])
        {
            AssertDone(await Tm.RunAsync(["job", "create", Db, "a b", $"--id={name}", "--route=hook", "--in=1h"]));
        }

        var job = new { db = Db, collection = "a b", id, version = 1, state = "unknown", reason = "in_doubt" };
        using var reader = new TmShell(new Uri("http://127.0.0.1:9")) { Handler = new OneResponse(job) };

        var shown = await reader.RunAsync("job get any any any");
        var command = shown.Errors.Split('\n').Single(static line => line.StartsWith("  tm job cancel", Ordinal));
        AssertDone(await Tm.RunAsync(await PasteAsync(command)));

        Assert.Equal(["x"], await ListAsync($"job search {Db} --state scheduled", "id"));
    }

    /// <summary>Returns the arguments that <c>tm</c> gets from a line.</summary>
    private static async Task<string[]> PasteAsync(string line)
    {
        var script = $$"""tm() { printf '%s\n' "$@"; }; {{line}}""";
        using var bash = Process.Start(new ProcessStartInfo("bash", ["-c", script]) { RedirectStandardOutput = true })!;
        var output = await bash.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private sealed class OneResponse(object body) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = JsonContent.Create(body) });
    }
}
