using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Node;

/// <summary>Some disk space and some claims always stay free for the jobs that are due next.</summary>
public sealed class RoomTests
{
    [Fact]
    public void New_jobs_are_refused_while_one_voter_is_full_and_another_is_absent()
    {
        var pull = new PullWorld();
        pull.Third.Core.IsIndexFull = true;
        pull.World.Run(500);
        pull.CreateDue();

        pull.Isolate(pull.Front);
        pull.World.Run(2_000);
        var refused = pull.World.Answer(pull.World.Create(pull.First, PullWorld.VNode, "2"));

        Assert.Equal(ErrorCode.StorageFull, refused.Code);
        Assert.Single(pull.Pull(pull.First));
    }

    [Fact]
    public void Jobs_beyond_the_leases_of_their_vnode_count_as_late_and_follow_when_leases_end()
    {
        var pull = new PullWorld(limits: new TriggerOptions { LeasesPerVNodeMax = 8 });
        for (var vnode = 3; vnode < 8; vnode++)
        {
            pull.First.Create(NodeWorld.VNode(vnode), 9, NodeWorld.OnlyOn(pull.First.Id.Value, 9));
        }

        Enumerable.Range(0, 7).ToList().ForEach(id => pull.CreateDue($"{id}"));
        pull.World.Run(1_000);

        var first = pull.Pull(pull.Front);
        Assert.Empty(pull.Pull(pull.Front));
        var lateCount = pull.First.Core.Trigger.FindLate().CountOf(LateReason.DatabaseShare);
        Assert.All(first, job => Assert.True(pull.Finish(job).IsOk));

        Assert.Equal((4, 3, 3), (first.Count, lateCount, pull.Pull(pull.Front).Count));
    }

    [Fact]
    public void One_route_leaves_leases_to_its_neighbours_and_one_database_to_the_others()
    {
        var budget = new LeaseBudget();
        var shop = new DatabaseShare("shop");

        var counts = Enumerable.Range(0, 20).Select(route => Fill(budget, shop, $"{route}")).ToList();

        Assert.Equal((2_048, 228, 3_072), (counts[0], counts[1], counts.Sum()));
        Assert.Equal(512, Fill(budget, new DatabaseShare("other"), "0"));
    }

    private static int Fill(LeaseBudget budget, DatabaseShare database, string id)
    {
        var route = new RouteQueue(RouteKey.Of(database.Name, id), database, new TriggerOptions());
        var count = 0;
        for (; budget.HasRoom(route, leasesMax: 4_096); count++)
        {
            budget.Add(route, 1);
        }

        return count;
    }
}
