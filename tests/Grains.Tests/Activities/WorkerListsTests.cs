using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Tests.Activities;

public sealed class WorkerListsTests
{
    private const long NowMs = 1_000_000;
    private static readonly WorkerReport Idle = new() { VNodeCount = 1 };

    [Fact]
    public void A_worker_has_its_newest_contact_and_the_jobs_of_all_nodes()
    {
        var first = Idle with { Contacts = [new("a", "mail", 9_000, "1.0", null)], Loads = [new("a", "mail", 2)] };
        var second = Idle with { Contacts = [new("a", "fax", 500, "2.0", null)], Loads = [new("a", "mail", 3)] };

        var list = Merge(first, second);

        var worker = Assert.Single(list.Workers);
        Assert.True(list.IsComplete);
        Assert.Equal(("2.0", NowMs - 500), (worker.Version, worker.LastContactMs));
        Assert.Equal<WorkerRoute>([new("fax", 0), new("mail", 5)], worker.Routes);
    }

    [Fact]
    public void A_worker_with_jobs_is_listed_although_no_node_remembers_its_calls()
    {
        var worker = Assert.Single(Merge(Idle, Idle with { Loads = [new("a", "mail", 1)] }).Workers);

        Assert.Equal(("a", false, null), (worker.Name, worker.IsConnected, worker.LastContactMs));
    }

    [Fact]
    public void The_list_is_incomplete_unless_all_nodes_respond_and_each_vnode_is_counted_once()
    {
        Assert.False(Merge(Idle, Idle, null).IsComplete);
        Assert.False(Merge(Idle, Idle with { VNodeCount = 0 }).IsComplete);
        Assert.False(Merge(Idle, Idle with { VNodeCount = 2 }).IsComplete);
        Assert.False(Merge(Idle, Idle with { HasLosses = true }).IsComplete);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(60_000, true)]
    public void A_full_list_leaves_out_the_workers_that_are_gone_before_any_other(int silentMs, bool isComplete)
    {
        var others = Enumerable.Range(0, WorkerList.WorkersMax)
            .Select(number => new WorkerContact($"b-{number}", "mail", silentMs, null, null));
        var report = Idle with { Contacts = [.. others, new("a", "mail", 0, null, null)] };

        var list = Merge(Idle, report);

        Assert.Equal(isComplete, list.IsComplete);
        Assert.Equal((WorkerList.WorkersMax, "a"), (list.Workers.Length, list.Workers[0].Name));
    }

    private static WorkerList Merge(params WorkerReport?[] reports) =>
        WorkerLists.Merge(reports, vnodeCount: 2, static _ => true, NowMs);
}
