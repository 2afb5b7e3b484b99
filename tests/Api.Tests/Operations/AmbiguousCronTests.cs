using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Expressions on which the dialects differ, through REST on the product's own node.</summary>
public sealed class AmbiguousCronTests : IAsyncLifetime
{
    private const string Schedules = "/schedule/shop/reports";
    private const string Schedule = Schedules + "/s";
    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ApiHost.StartAsync();
        await _host.SendAsync("PUT", "/route/shop/tasks", """{"type":"pull"}""");
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("0 0 12 ? * 2-6", "write '0 0 12 * * TUE-SAT'", "write '0 0 12 * * MON-FRI'")]
    [InlineData("0 9 1-7 * MON", "set the dialect crontab", "write '0 9 * * MON#1'")]
    [InlineData("0 0 9 1-7 * 1", "write '0 0 9 1-7 * MON' and set the dialect quartz", "write '0 0 9 * * MON#1'")]
    public async Task A_new_one_is_refused_with_the_exact_form_of_each_reading(string cron, string one, string other)
    {
        var body = $$"""{"id":"s","route":"tasks","meta":1,"cron":"{{cron}}"}""";

        var created = await _host.SendAsync("POST", Schedules, body);
        await _host.SendAsync("PUT", Schedule, """{"route":"tasks","meta":1,"cron":"@daily"}""");
        var put = await _host.SendAsync("PUT", Schedule, body);
        var patched = await _host.SendAsync("PATCH", Schedule, $$"""{"cron":"{{cron}}"}""");

        Assert.All([created, put, patched], answer =>
        {
            Assert.Equal((400, "cron"), (answer.Status, answer.Field));
            Assert.Contains(one, $"{answer.Json["error"]}", StringComparison.Ordinal);
            Assert.Contains(other, $"{answer.Json["error"]}", StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("0 9 * * 1-5")]
    [InlineData("0 9 * * 0,7")]
    [InlineData("0 9 */2 * MON")]
    [InlineData("0 9 1,15 * ?")]
    [InlineData("0 0 12 ? * MON-FRI")]
    [InlineData("@weekly")]
    public async Task An_ordinary_expression_needs_no_dialect(string cron) => Assert.Equal(
        201, (await _host.SendAsync("PUT", Schedule, $$"""{"route":"tasks","meta":1,"cron":"{{cron}}"}""")).Status);

    [Fact]
    public async Task The_dialect_of_such_an_expression_cannot_be_dropped()
    {
        await _host.SendAsync(
            "PUT", Schedule, """{"route":"tasks","meta":1,"cron":"0 0 12 ? * 2-6","dialect":"quartz"}""");

        var put = await _host.SendAsync("PUT", Schedule, """{"route":"tasks","meta":1,"cron":"0 0 12 ? * 2-6"}""");
        var patched = await _host.SendAsync("PATCH", Schedule, """{"dialect":null}""");

        Assert.Equal(("cron", "dialect"), (put.Field, patched.Field));
        Assert.DoesNotContain("12:00", patched.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_preview_shows_it_and_says_that_it_is_ambiguous()
    {
        var preview = await _host.SendAsync("POST", Schedules + "/preview", """{"cron":"0 9 1-7 * MON"}""");

        Assert.Equal((200, true), (preview.Status, (bool?)preview.Json["ambiguous"]));
    }
}
