using System.Text.RegularExpressions;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>The templates of the console's links to traces and logs.</summary>
public sealed class LinkTests
{
    [Theory]
    [InlineData("javascript:alert(1)//https://a.example/", "must begin with http:// or https://")]
    [InlineData("jaeger.example/trace/{trace_id}", "must begin with http:// or https://")]
    [InlineData("{job_id}://a.example/", "must begin with http:// or https://")]
    [InlineData("https:///{job_id}", "must begin with http:// or https://")]
    [InlineData("https://a.example:port/", "must begin with http:// or https://")]
    [InlineData("https://{database}.logs.example/", "has a placeholder in its host")]
    [InlineData("https://logs.example{job_id}", "has a placeholder in its host")]
    [InlineData("https://logs.example:{start_ms}/", "has a placeholder in its host")]
    [InlineData("https://ada:secret@logs.example/", "has a user or a password")]
    [InlineData("https://\\/{job_id}", "has a space, a control character or a backslash")]
    [InlineData("https://\t/{job_id}", "has a space, a control character or a backslash")]
    [InlineData("https://a.example/{traceId}", "has the unknown placeholder '{traceId}'. Known are {trace_id},")]
    [InlineData("https://a.example/{trace_id", "has the unknown placeholder '{'")]
    [InlineData("https://a.example/{{trace_id}}", "has the unknown placeholder '{'")]
    public void A_bad_template_is_refused_with_the_name_of_its_key(string template, string problem)
    {
        var trace = new ApiOptions { Links = { Trace = template } }.FindProblem([]);
        var logs = new ApiOptions { Links = { Logs = template } }.FindProblem([]);

        Assert.StartsWith($"TimeMachine:Api:Links:Trace {problem}", trace, StringComparison.Ordinal);
        Assert.StartsWith($"TimeMachine:Api:Links:Logs {problem}", logs, StringComparison.Ordinal);
    }

    [Fact]
    public void A_template_has_a_limit()
    {
        var options = new ApiOptions { Links = { Logs = "https://a.example/".PadRight(4_097, 'a') } };

        Assert.Equal("TimeMachine:Api:Links:Logs is longer than 4096 characters.", options.FindProblem([]));
    }

    [Fact]
    public void The_manual_and_the_console_know_each_placeholder_and_the_examples_are_accepted()
    {
        var manual = File.ReadAllText(Path.Combine(Repository.Root, "docs", "console.md"));
        var console = File.ReadAllText(Path.Combine(Repository.Root, "Api", "Console", "src", "text", "links.ts"));

        var examples = Regex.Matches(manual, @"https?://[^\s`""]*\{[^\s`""]*").Select(match => match.Value).ToList();

        Assert.InRange(examples.Count, 4, 20);
        Assert.All(examples, text => Assert.Null(new LinkOptions { Logs = text }.FindProblem()));
        Assert.All(LinkOptions.Placeholders, name => Assert.Contains($"`{name}`", manual, StringComparison.Ordinal));
        Assert.All(
            LinkOptions.Placeholders, name => Assert.Contains($" {name[1..^1]}: ", console, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_node_serves_the_templates_that_are_set()
    {
        var options = new ApiOptions { AllowAnonymous = true, Links = { Trace = "http://a.example/t/{trace_id}" } };
        await using var host = await ApiHost.StartEmptyAsync(options);

        var answer = await host.SendAsync("GET", "/activity/shop/links");

        Assert.Equal("""{"trace":"http://a.example/t/{trace_id}","logs":""}""", answer.Text);
    }
}
