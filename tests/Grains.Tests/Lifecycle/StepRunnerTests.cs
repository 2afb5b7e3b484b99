using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Lifecycle;

public sealed class StepRunnerTests : ILogger, IDisposable
{
    private readonly ConcurrentQueue<string> _events = new();
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly ManualTime _time = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public void Each_step_of_a_node_needs_only_steps_above_it()
    {
        RunnerOf([.. NodeSteps.All]);

        Assert.Contains(NodeSteps.All, static step => step.Name == NodeSteps.FirstRepeated);
        Assert.Contains(NodeSteps.All, static step => step.Name == NodeSteps.FirstServing);
    }

    [Theory]
    [InlineData("b", "c", "The step 'b' needs 'c' above it.")]
    [InlineData("b", "b", "The step 'b' needs 'b' above it.")]
    [InlineData("b", "unknown", "The step 'b' needs 'unknown' above it.")]
    [InlineData("a", "a", "Two steps have the name 'a'.")]
    public void A_list_in_a_wrong_order_is_refused(string name, string need, string message)
    {
        var refusal = Assert.Throws<ArgumentException>(
            () => RunnerOf(AStep("a"), AStep(name) with { Needs = [need] }, AStep("c")));

        Assert.StartsWith(message, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Steps_open_in_order_and_close_once_in_reverse_order()
    {
        var runner = RunnerOf(AStep("a"), AStep("b"), AStep("c"));

        await runner.OpenAsync(_stop.Token);
        await runner.CloseAsync(CancellationToken.None);
        await runner.CloseAsync(CancellationToken.None);

        Assert.Equal(["open a", "open b", "open c", "close c", "close b", "close a"], _events);
        Assert.False(runner.HasCloseFailed);
    }

    [Fact]
    public async Task A_step_that_fails_half_way_is_closed_and_later_ones_never_open()
    {
        var runner = RunnerOf(AStep("a"), AStep("b") with { Open = (_, _) => throw new IOException() }, AStep("c"));

        await Assert.ThrowsAsync<IOException>(() => runner.OpenAsync(_stop.Token));
        await runner.CloseAsync(CancellationToken.None);

        Assert.Equal(["open a", "close b", "close a"], _events);
    }

    [Fact]
    public async Task A_step_that_ignores_the_stop_is_awaited_before_it_is_closed()
    {
        var runner = RunnerOf(AStep("a") with { Open = StopAndWaitAsync }, AStep("b"));
        _time.OnNewTimer = () => _released.TrySetResult();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runner.OpenAsync(_stop.Token));
        await runner.CloseAsync(CancellationToken.None);

        Assert.Equal(["released", "close a"], _events);
        Assert.False(runner.HasCloseFailed);
    }

    [Fact]
    public async Task A_step_that_fails_to_close_is_reported_and_the_others_close()
    {
        var runner = RunnerOf(AStep("a"), AStep("b") with { Close = (_, _) => throw new IOException() });
        await runner.OpenAsync(_stop.Token);

        await runner.CloseAsync(CancellationToken.None);

        Assert.Equal(["open a", "open b", "close a"], _events);
        Assert.Equal(["The step 'b' failed to close. The stop continues."], _errors);
        Assert.True(runner.HasCloseFailed);
    }

    [Fact]
    public async Task A_step_that_hangs_in_its_close_is_given_up_at_its_limit()
    {
        var hanging = AStep("b") with { Close = (_, _) => _released.Task };
        var runner = RunnerOf(AStep("a"), hanging);
        await runner.OpenAsync(_stop.Token);

        var closing = runner.CloseAsync(CancellationToken.None);
        _time.Advance(hanging.CloseMax);
        await closing;

        Assert.Equal(["open a", "open b", "close a"], _events);
        Assert.Equal(["The step 'b' has not closed within 15 s. The stop continues."], _errors);
        Assert.True(runner.HasCloseFailed);
    }

    [Fact]
    public async Task A_step_that_hangs_in_its_opening_is_given_up_and_closes_when_it_ends()
    {
        var runner = RunnerOf(AStep("a"), AStep("b") with { Open = StopAndWaitAsync });
        var opening = runner.OpenAsync(_stop.Token);
        var poll = new Poll();
        while (!opening.IsCompleted)
        {
            _time.RunTimersWithin(TimeSpan.FromMinutes(1));
            await poll.PauseAsync("The runner still waits.");
        }

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => opening);
        await runner.CloseAsync(CancellationToken.None);
        _released.SetResult();
        while (!_events.Contains("close b"))
        {
            await poll.PauseAsync("The step was not closed.");
        }

        Assert.Equal(["open a", "close a", "released", "close b"], _events);
        Assert.True(runner.HasCloseFailed);
    }

    [Fact]
    public async Task A_repeated_start_keeps_the_steps_above_the_repeated_one()
    {
        var runner = RunnerOf(AStep("a"), AStep("b"), AStep("c"));
        await runner.OpenAsync(_stop.Token);
        var kept = runner.WaitUntilClosedAsync("a");
        var repeated = runner.WaitUntilClosedAsync("b");

        await runner.CloseBackToAsync("b", CancellationToken.None);
        await runner.OpenAsync(_stop.Token);

        Assert.Equal(["open a", "open b", "open c", "close c", "close b", "open b", "open c"], _events);
        Assert.False(kept.IsCompleted);
        Assert.True(repeated.IsCompleted);
    }

    public void Dispose() => _stop.Dispose();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) => _errors.Enqueue(formatter(state, exception));

    private StepRunner RunnerOf(params NodeStep[] steps) => new(steps, new NodeParts(node: null!), _time, this);

    private NodeStep AStep(string name) => new(name, [])
    {
        Open = (_, _) => NoteAsync($"open {name}"),
        Close = (_, _) => NoteAsync($"close {name}"),
    };

    private async Task NoteAsync(string text)
    {
        await Task.Yield();
        _events.Enqueue(text);
    }

    private async Task StopAndWaitAsync(NodeParts parts, CancellationToken ignored)
    {
        await _stop.CancelAsync();
        await _released.Task;
        await NoteAsync("released");
    }
}
