using System.Net;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Silo.Hosting;
using static TimeMachine.Silo.Tests.Hosting.PausingNode;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>Stops, fails and stalls a real node after each step of its start.</summary>
[Extended]
public sealed class NodeStepTests : IClassFixture<StoredJobs>, IDisposable
{
    private static readonly string[] Names = [.. NodeSteps.All.Select(static step => step.Name)];
    private readonly StoredJobs _jobs;
    private readonly NodePlace _place;
    private readonly NodeProbe _probe;

    public NodeStepTests(StoredJobs jobs)
    {
        Suite.Require(OperatingSystem.IsLinux(), "The test sends signals with bash.");
        _jobs = jobs;
        _place = jobs.Copy();
        _probe = new NodeProbe(_place.Url);
    }

    public static TheoryData<string> Steps => [.. Names];

    [Theory, MemberData(nameof(Steps))]
    public async Task A_signal_after_a_step_closes_all_open_steps_with_status_0(string step)
    {
        using var node = new PausedProcess(_place, Closing.Pauses);
        await StallUpToAsync(node, step);

        await node.OrderAsync(Order.WaitForStop);
        await node.TerminateAsync();

        await ExpectClosingFromAsync(node, step);
        await node.AssertEndsWithAsync(SiloProcess.Stopped);
        await _jobs.AssertDeliveredOnceAsync(_place);
    }

    [Theory, MemberData(nameof(Steps))]
    public async Task A_failure_after_a_step_closes_all_open_steps_with_status_1(string step)
    {
        using var node = new PausedProcess(_place, Closing.Pauses);
        await StallUpToAsync(node, step);

        await node.OrderAsync(Order.Fail);

        await ExpectClosingFromAsync(node, step);
        await node.AssertEndsWithAsync(SiloProcess.Failed);
        Assert.Contains(Error, node.Output, StringComparison.Ordinal);
        await _jobs.AssertDeliveredOnceAsync(_place);
    }

    [Theory]
    [InlineData(nameof(Closing.Fails), "failed to close")]
    [InlineData(nameof(Closing.Hangs), "has not closed within")]
    public async Task Steps_that_cannot_close_are_reported_and_the_others_close(string closing, string report)
    {
        using var node = new PausedProcess(_place, Enum.Parse<Closing>(closing));
        await StallUpToAsync(node, Names[^1]);
        await node.OrderAsync(Order.Continue);
        await _probe.WaitForAsync("/readyz", () => node.HasEnded);

        await node.TerminateAsync();
        _jobs.Respond();

        await node.AssertEndsWithAsync(SiloProcess.Failed);
        Assert.All(Names, name => Assert.Contains($"'after {name}' {report}", node.Output, StringComparison.Ordinal));
        await _jobs.AssertDeliveredOnceAsync(_place);
    }

    [Fact]
    public async Task A_single_node_waits_for_slow_webhooks_when_it_stops()
    {
        using var node = new PausedProcess(_place, Closing.Pauses, "--Console:Level=information");
        await StallUpToAsync(node, Names[^1]);
        await node.OrderAsync(Order.WaitForStop);
        await node.TerminateAsync();

        foreach (var step in Names.Reverse())
        {
            await node.ExpectAsync($"closing {step}");
            await node.OrderAsync(Order.Continue);
            if (step == "replicas")
            {
                await RespondLateAsync(node);
            }
        }

        await node.AssertEndsWithAsync(SiloProcess.Stopped);
        await _jobs.AssertDeliveredOnceAsync(_place);
    }

    [Fact]
    public async Task A_stop_that_exceeds_its_limit_ends_the_process_with_status_1()
    {
        using var node = new PausedProcess(_place, Closing.OutlastsTheStop);
        await StallUpToAsync(node, NodeSteps.FirstServing);
        await node.OrderAsync(Order.WaitForStop);

        await node.TerminateAsync();

        await node.ExpectAsync("ended");
        await node.AssertExitsWithAsync(SiloProcess.Failed);
        Assert.Contains("has not stopped within", node.Output, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _jobs.Respond();
        _probe.Dispose();
        _place.Dispose();
    }

    private static bool IsOpen(string step, string lastOpen) => Names.IndexOf(step) <= Names.IndexOf(lastOpen);

    /// <summary>Stalls the node after each step, and leaves it in the pause after the last one.</summary>
    private async Task StallUpToAsync(PausedProcess node, string last)
    {
        foreach (var step in Names.Where(step => IsOpen(step, last)))
        {
            await node.ExpectAsync($"opened {step}");
            await CheckStalledAsync(node, step);
            if (step != last)
            {
                await node.OrderAsync(Order.Continue);
            }
        }
    }

    /// <summary>A stalled node is alive but not ready. Once its disk is open, it has requests open too.</summary>
    private async Task CheckStalledAsync(PausedProcess node, string step)
    {
        await _probe.WaitForAsync("/livez", () => node.HasEnded);
        if (!IsOpen("loops", step))
        {
            Assert.NotEqual(HttpStatusCode.OK, (await _probe.GetAsync("/readyz")).Status);
        }

        var poll = new Poll();
        while (IsOpen("disk", step) && !_jobs.HasArrivals)
        {
            await poll.PauseAsync($"No job has arrived:\n{node.Output}");
        }
    }

    /// <summary>The node logs this line once its short wait for all other jobs is over.</summary>
    private async Task RespondLateAsync(PausedProcess node)
    {
        var poll = new Poll();
        while (!node.Output.Contains("open webhooks", StringComparison.Ordinal))
        {
            await poll.PauseAsync($"The node does not wait for its webhooks:\n{node.Output}");
        }

        _jobs.Respond();
    }

    /// <summary>The recipient responds only once the stop has begun, so the node must wait for its outcomes.</summary>
    private async Task ExpectClosingFromAsync(PausedProcess node, string last)
    {
        foreach (var step in Names.Where(step => IsOpen(step, last)).Reverse())
        {
            await node.ExpectAsync($"closing {step}");
            await node.OrderAsync(Order.Continue);
            _jobs.Respond();
        }
    }
}
