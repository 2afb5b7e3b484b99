using System.Diagnostics;

namespace TimeMachine.Tests;

/// <summary>Paces a loop that waits for a real node, so that it leaves the CPU to that node.</summary>
internal sealed class Poll
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    // Only prevents waiting forever: a slow machine must not reach it.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    /// <summary>Pauses before the next try. After five minutes, it fails the test with the message.</summary>
    public async Task PauseAsync(string message)
    {
        Assert.True(_watch.Elapsed < Patience, message);
        using var timer = new PeriodicTimer(Pause);
        await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
    }
}
