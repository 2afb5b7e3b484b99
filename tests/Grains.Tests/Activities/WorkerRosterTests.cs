using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Activities;

public sealed class WorkerRosterTests
{
    [Fact]
    public void A_worker_that_finds_the_list_full_is_listed_when_the_others_are_gone()
    {
        var time = new ManualTime();
        var (roster, route) = (new WorkerRoster(time), RouteKey.Of("shop", "work"));
        for (var number = 0; number < WorkerRoster.NamesMax; number++)
        {
            roster.Note(route, $"old-{number}");
        }

        time.Advance(TimeSpan.FromSeconds(20));
        roster.Note(route, "new");

        Assert.Equal(WorkerRoster.NamesMax, roster.Of(route).Count);
        time.Advance(TimeSpan.FromSeconds(20));
        Assert.Equal(["new"], roster.Of(route));
    }
}
