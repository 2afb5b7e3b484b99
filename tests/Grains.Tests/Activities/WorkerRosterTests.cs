using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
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

    [Fact]
    public void A_report_says_that_workers_may_be_missing_while_a_route_is_full()
    {
        var time = new ManualTime();
        var roster = new WorkerRoster(time);
        Fill(roster, routeCount: 1);

        var full = roster.Report("shop", new RunningJobs());
        time.Advance(TimeSpan.FromSeconds(30));
        var later = roster.Report("shop", new RunningJobs());

        Assert.Equal((true, WorkerRoster.NamesMax), (full.HasLosses, full.Contacts.Count));
        Assert.Equal((false, WorkerRoster.NamesMax), (later.HasLosses, later.Contacts.Count));
    }

    [Fact]
    public void A_report_has_only_the_newest_contacts()
    {
        var time = new ManualTime();
        var roster = new WorkerRoster(time);
        Fill(roster, WorkerReport.ContactsMax / WorkerRoster.NamesMax);
        time.Advance(TimeSpan.FromMinutes(1));
        roster.Note(RouteKey.Of("shop", "last"), "new");

        var report = roster.Report("shop", new RunningJobs());

        Assert.Equal((WorkerReport.ContactsMax, "new"), (report.Contacts.Count, report.Contacts[0].Worker));
    }

    [Fact]
    public void A_node_forgets_the_oldest_of_too_many_workers_that_are_gone()
    {
        var time = new ManualTime();
        var roster = new WorkerRoster(time);
        roster.Note(RouteKey.Of("old", "work"), "first");
        time.Advance(TimeSpan.FromMinutes(1));
        Fill(roster, WorkerRoster.GoneMax / WorkerRoster.NamesMax);
        Assert.Single(roster.Report("old", new RunningJobs()).Contacts);

        time.Advance(TimeSpan.FromMinutes(1));
        roster.Note(RouteKey.Of("shop", "last"), "new");

        Assert.Empty(roster.Report("old", new RunningJobs()).Contacts);
    }

    private static void Fill(WorkerRoster roster, int routeCount)
    {
        for (var number = 0; number < routeCount * WorkerRoster.NamesMax; number++)
        {
            roster.Note(RouteKey.Of("shop", $"route-{number % routeCount}"), $"worker-{number}");
        }
    }
}
