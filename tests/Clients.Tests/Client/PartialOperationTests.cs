namespace TimeMachine.Clients.Tests.Client;

/// <summary>An operation on many jobs does not return normally if it has missed some.</summary>
public sealed class PartialOperationTests
{
    [Theory]
    [InlineData("stopped")]
    [InlineData("incomplete")]
    public async Task The_wait_for_an_operation_that_is_not_done_throws(string state)
    {
        using var nodes = new ScriptedNodes(
            ScriptedNodes.Responds(200, $$"""{"id":"a","action":"cancel","state":"{{state}}"}"""));
        using var client = nodes.Connect();

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => client.Operations().WaitAsync("a"));

        Assert.StartsWith($"The operation a is {state}", failure.Message, StringComparison.Ordinal);
        Assert.Equal(("a", true), (failure.Error.Details!.Operation, failure.Error.MayHaveTakenEffect));
    }

    [Fact]
    public async Task A_cancel_by_tag_covers_the_former_collections_of_its_type()
    {
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<PaymentTimeout>("timeouts", "hook").AddFormerCollection<PaymentTimeout>("deadlines"));
        var tags = new Dictionary<string, string> { ["customer"] = "ada" };
        var job = new JobSpec { Route = "hook", Meta = "{}", Delay = TimeSpan.FromHours(1), Tags = tags };
        await app.Cluster.Client.Jobs("timeouts").CreateAsync(job);
        await app.Cluster.Client.Jobs("deadlines").CreateAsync(job);

        var operation = await app.Jobs.CancelAllAsync<PaymentTimeout>("customer", "ada");

        Assert.Equal(2, operation.Changed);
    }
}
