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
}
