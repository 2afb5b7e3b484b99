using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

public sealed class RecoveryTests
{
    [Fact]
    public async Task The_report_names_each_risk_and_only_a_confirmation_is_passed_on_as_one()
    {
        await using var host = await ApiHost.StartAsync();

        var report = (await host.SendAsync("POST", "/cluster/recover", "{}")).Json;
        var invalid = await host.SendAsync("POST", "/cluster/recover", """{"confirmation":""}""");
        var done = (await host.SendAsync("POST", "/cluster/recover", """{"confirmation":"5f0c1c1e8f6a4b7f"}""")).Json;

        Assert.Equal(("unconfirmed", 400, "recovered"), ($"{report["status"]}", invalid.Status, $"{done["status"]}"));
        Assert.Equal(2, host.Grains.CountOf("RecoverAsync"));
        Assert.Single(host.Grains.Received<string>(), "5f0c1c1e8f6a4b7f");
        Assert.Collection(
            report["risks"]!.AsArray().Select(static risk => $"{risk}"),
            static risk => Assert.StartsWith("1 vnodes have no surviving replica", risk, StringComparison.Ordinal),
            static risk => Assert.Contains("after 2030-01-01 00:00:00Z", risk, StringComparison.Ordinal),
            static risk => Assert.Contains("may be sent again", risk, StringComparison.Ordinal),
            static risk => Assert.Contains("after an unknown time", risk, StringComparison.Ordinal),
            static risk => Assert.Contains("have 40 log entries", risk, StringComparison.Ordinal));
    }
}
