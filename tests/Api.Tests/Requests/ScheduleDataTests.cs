using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Requests;

public sealed class ScheduleDataTests(SharedHost shared) : IClassFixture<SharedHost>
{
    [Fact]
    public async Task A_schedule_needs_no_meta_unless_it_is_a_response_that_has_lost_it()
    {
        var plain = await shared.Host.SendAsync("PUT", "/schedule/shop/c/a", """{"cron":"@daily","route":"hook"}""");
        var sentBack = await shared.Host.SendAsync(
            "PUT", "/schedule/shop/c/b", """{"cron":"@daily","route":"hook","state":"active"}""");

        Assert.Equal((201, "{}"), (plain.Status, plain.Json["meta"]!.ToJsonString()));
        Assert.Equal(400, sentBack.Status);
        Assert.Contains("meta", sentBack.Text, StringComparison.Ordinal);
    }
}
