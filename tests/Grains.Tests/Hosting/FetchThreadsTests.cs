using TimeMachine.Core.Node;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Tests.Hosting;

public sealed class FetchThreadsTests
{
    [Fact]
    public async Task Due_jobs_are_read_first_and_bulk_reads_do_not_starve()
    {
        const int EachCount = 8;
        var order = new List<char>();
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var threads = new FetchThreads(1, ended.SetException);

        // The only thread queues the reads itself, so none begins before all are there.
        threads.Add(FetchPriority.Due, () =>
        {
            for (var i = 0; i < EachCount; i++)
            {
                threads.Add(FetchPriority.Bulk, () => order.Add('b'));
                threads.Add(FetchPriority.Call, () => order.Add('c'));
                threads.Add(FetchPriority.Due, () => order.Add('d'));
            }

            threads.Add(FetchPriority.Bulk, ended.SetResult);
        });
        threads.Wake();
        await ended.Task;

        Assert.Equal("ddddddbddcccccbcccbbbbbb", string.Concat(order));
    }

    [Fact]
    public async Task A_read_behind_a_hanging_one_limits_the_sleep_of_the_node()
    {
        using var release = new ManualResetEventSlim();
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var threads = new FetchThreads(1, begun.SetException);
        threads.Add(FetchPriority.Due, () =>
        {
            begun.SetResult();
            release.Wait(TestContext.Current.CancellationToken);
        });
        threads.Wake();
        await begun.Task;

        var withEmptyQueue = threads.WakeWithinMs;
        threads.Add(FetchPriority.Due, static () => { });
        var withQueuedRead = threads.WakeWithinMs;
        release.Set();

        Assert.Equal((int.MaxValue, 50), (withEmptyQueue, withQueuedRead));
    }

    [Fact]
    public async Task While_reads_are_slow_each_gets_a_thread_without_another_turn()
    {
        const int ThreadCount = 4;
        using var running = new CountdownEvent(ThreadCount);
        var met = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var threads = new FetchThreads(ThreadCount, met.SetException) { QuickMax = TimeSpan.MinValue };
        var cancellation = TestContext.Current.CancellationToken;
        for (var i = 0; i < 20; i++)
        {
            var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            threads.Add(FetchPriority.Due, ended.SetResult);
            threads.Wake();
            await ended.Task;
        }

        for (var i = 0; i < ThreadCount; i++)
        {
            threads.Add(FetchPriority.Due, Meet);
        }

        threads.Wake();

        Assert.True(await met.Task);

        void Meet()
        {
            running.Signal();
            met.TrySetResult(running.Wait(TimeSpan.FromMinutes(1), cancellation));
        }
    }

    [Fact]
    public async Task The_hanging_reads_of_one_group_leave_a_thread_for_the_others()
    {
        const int ThreadCount = 4;
        using var gate = new ManualResetEventSlim();
        using var hangingEnded = new CountdownEvent(3 * ThreadCount);
        var otherEnded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var threads = new FetchThreads(ThreadCount, otherEnded.SetException);
        var cancellation = TestContext.Current.CancellationToken;
        for (var i = 0; i < hangingEnded.InitialCount; i++)
        {
            threads.Add(FetchPriority.Due, Hang, new GroupId(1));
        }

        threads.Add(FetchPriority.Due, otherEnded.SetResult, new GroupId(2));

        // Each turn of a node wakes a thread.
        for (var i = 0; i < ThreadCount; i++)
        {
            threads.Wake();
        }

        try
        {
            await otherEnded.Task.WaitAsync(TimeSpan.FromMinutes(1), cancellation);
        }
        finally
        {
            gate.Set();
        }

        Assert.True(hangingEnded.Wait(TimeSpan.FromMinutes(1), cancellation));

        void Hang()
        {
            gate.Wait(cancellation);
            hangingEnded.Signal();
        }
    }
}
