using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>How <c>tm</c> sets the retries of a route, and says when it gives up.</summary>
public sealed class RetryOptionTests(TutorialNode node) : IClassFixture<TutorialNode>, IDisposable
{
    private readonly TmShell _tm = new(node.Url);

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task A_change_of_the_retries_says_when_the_route_gives_up()
    {
        var set = await _tm.RunAsync("route set shop emails --pull --retries 10 --over 4h --rate 5");
        var shown = await _tm.OutputAsync("route get shop emails");
        var limited = await _tm.RunAsync("route update shop emails --retries 3 --over 1m --give-up-after 1h");
        var none = await _tm.RunAsync("route update shop emails --retries 0");
        var other = await _tm.RunAsync("route update shop emails --rate 6");
        var created = await _tm.RunAsync("route create shop quick --pull --attempts-max 3");

        Assert.Contains("after 11 attempts and about 4 h (2.5 h to 5.5 h", set.Errors, StringComparison.Ordinal);
        Assert.Matches(@"gives_up\.text +If each attempt fails at once, a job is dead after 11 attempts", shown);
        Assert.Matches("after 4 attempts and about 1 min .* more than 1 h after", limited.Errors);
        Assert.StartsWith("A job ends with its first failure.", none.Errors, StringComparison.Ordinal);
        Assert.Equal((0, ""), (other.Status, other.Errors));
        Assert.Contains("after 3 attempts and about 1.5 s", created.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--retries 10", "--retries and --over together")]
    [InlineData("--over 4h", "--retries and --over together")]
    [InlineData("--retries 1000 --over 4h", "0 to 999")]
    [InlineData("--retries 1 --over 1d", "12 hours each")]
    [InlineData("--retries 3 --over 4h --backoff-max 1h", "either --retries or --backoff-max")]
    public async Task Retries_that_cannot_work_are_refused(string options, string cause)
    {
        var result = await _tm.RunAsync($"route set shop refused --pull {options}");

        Assert.Equal(2, result.Status);
        Assert.Contains(cause, result.Errors, StringComparison.Ordinal);
    }
}
