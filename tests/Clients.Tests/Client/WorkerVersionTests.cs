using System.Reflection;
using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Client;

public sealed class WorkerVersionTests
{
    private const string Job = """
        {"lease":"a","collection":"c","id":"a","meta":1,"webhook_id":"a","attempt":1,"fence":1,"trigger_time":1,
         "lease_ms":5000,"timeout_ms":3600000}
        """;

    [Fact]
    public void A_worker_has_the_version_of_its_application_by_default()
    {
        var attribute = typeof(WorkerVersionTests).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();

        Assert.Equal(attribute!.InformationalVersion, new WorkerOptions().Version);
    }

    [Theory]
    [InlineData("2.4.1+abc")]
    [InlineData(null)]
    public async Task Pulls_and_extends_carry_the_version_in_a_header(string? version)
    {
        using var nodes = new AnsweredNodes();
        using var stop = new CancellationTokenSource();
        using var client = new TimeMachineClient(
            new() { Urls = { "http://a" }, Handler = nodes, RetryClock = nodes.Time });
        var worker = client.Worker("r", new WorkerOptions { Version = version });
        var run = worker.RunAsync((_, _) => Task.FromResult(JobOutcome.Done), stop.Token);

        var pull = await nodes.NextAsync("pull");
        pull.Respond(new { jobs = new[] { JsonNode.Parse(Job) }, awaits_receipts = true });
        var receipt = await nodes.NextAsync("extend");

        receipt.Respond(new { results = new[] { new { status = "held", lease_ms = 5_000 } } });
        var settle = await nodes.NextAsync("settle");
        settle.Respond(new { results = new[] { new { status = "settled" } } });
        await stop.CancelAsync();
        nodes.EndPulls();
        await run.WaitAsync(AnsweredNodes.Patience, TestContext.Current.CancellationToken);
        Assert.Equal((version, version), (pull.Version, receipt.Version));
    }

    [Theory]
    [InlineData("")]
    [InlineData("1\n")]
    [InlineData("β")]
    public void A_version_that_fits_no_header_is_refused(string version)
    {
        using var client = new TimeMachineClient(new() { Urls = { "http://a" } });

        var error = Assert.Throws<ArgumentException>(() => client.Worker("r", new() { Version = version }));

        Assert.Contains("version", error.Message, StringComparison.Ordinal);
    }
}
