using CsCheck;
using TimeMachine.Core.Permits;

namespace TimeMachine.Core.Tests.Routes;

public sealed class RouteGateTests
{
    [Fact]
    public void Before_the_table_is_confirmed_nothing_is_claimed()
    {
        var desk = new GateDesk();

        Assert.False(desk.Gate.TryReserve(desk.Free, desk.Now));
        desk.Exchange();

        Assert.True(desk.Gate.TryReserve(desk.Free, desk.Now));
    }

    [Fact]
    public void Two_seconds_after_the_sending_of_the_last_confirmed_request_nothing_is_claimed()
    {
        var desk = new GateDesk();
        desk.Exchange(delayMs: 400);

        desk.Now += 1_599;
        Assert.True(desk.Gate.TryReserve(desk.Free, desk.Now));
        desk.Now += 1;

        Assert.False(desk.Gate.TryReserve(desk.Free, desk.Now));
        Assert.False(desk.Gate.HasCapacity(desk.Free.Key, desk.Now));
    }

    [Fact]
    public void The_table_of_a_node_that_is_alone_stays_confirmed_until_a_request_is_unanswered_for_two_seconds()
    {
        var desk = new GateDesk(isAlone: true);
        desk.Exchange();
        desk.Now += 60_000;

        desk.Request();
        desk.Now += 1_999;
        desk.Request();
        Assert.True(desk.Gate.IsConfirmed(desk.Now));
        desk.Now += 1;

        Assert.False(desk.Gate.IsConfirmed(desk.Now));
    }

    [Fact]
    public void A_table_behind_the_groups_revision_is_confirmed_only_when_it_has_caught_up()
    {
        var desk = new GateDesk();
        desk.Exchange(revision: 9);
        Assert.False(desk.Gate.IsConfirmed(desk.Now));

        desk.Routes.Put(desk.Free with { Revision = new CommandNumber(9) });

        Assert.True(desk.Gate.IsConfirmed(desk.Now));
    }

    [Fact]
    public void A_paused_route_has_no_capacity()
    {
        var desk = new GateDesk();
        desk.Exchange();
        var paused = desk.Free with { IsPaused = true, Revision = new CommandNumber(5) };
        desk.Routes.Put(paused);

        Assert.False(desk.Gate.TryReserve(paused, desk.Now));
        Assert.False(desk.Gate.HasCapacity(paused.Key, desk.Now));
    }

    [Fact]
    public void Slots_are_taken_up_to_the_share_and_come_back()
    {
        var desk = new GateDesk();
        desk.Exchange(grants: new PermitGrant(desk.Limited.Key, 2, 0));

        Assert.True(desk.Gate.TryReserve(desk.Limited, desk.Now));
        Assert.True(desk.Gate.TryReserve(desk.Limited, desk.Now));
        Assert.False(desk.Gate.TryReserve(desk.Limited, desk.Now));
        desk.Gate.Unreserve(desk.Limited, desk.Now, written: false);

        Assert.True(desk.Gate.HasCapacity(desk.Limited.Key, desk.Now));
        Assert.True(desk.Gate.TryReserve(desk.Limited, desk.Now));
        Assert.Equal(2, desk.Gate.InUse(desk.Limited.Key));
    }

    [Fact]
    public void A_permit_ends_one_second_after_the_sending_of_its_request()
    {
        var desk = new GateDesk();
        desk.Exchange(delayMs: 300, grants: new PermitGrant(desk.Limited.Key, 5, 0));

        desk.Now += 699;
        Assert.True(desk.Gate.TryReserve(desk.Limited, desk.Now));
        desk.Now += 1;

        Assert.False(desk.Gate.TryReserve(desk.Limited, desk.Now));
        Assert.True(desk.Gate.TryReserve(desk.Free, desk.Now));
    }

    [Fact]
    public void Late_strange_and_refused_responses_change_nothing()
    {
        var desk = new GateDesk();
        var first = desk.Request();
        desk.Now += 300;
        desk.Exchange(grants: new PermitGrant(desk.Limited.Key, 1, 0));
        var grant = new PermitGrant(desk.Limited.Key, 5, 0);

        desk.Gate.OnResponse(GateDesk.ResponseTo(first, 0, grant), desk.Now);
        desk.Gate.OnResponse(GateDesk.ResponseTo(first with { Sequence = 99 }, 0, grant), desk.Now);
        desk.Gate.OnResponse(GateDesk.ResponseTo(first with { Sequence = 3, Session = 1 }, 0, grant), desk.Now);
        var refusal = GateDesk.ResponseTo(first, 0, grant) with { Sequence = 3, Code = ErrorCode.NotLeader };
        desk.Gate.OnResponse(refusal, desk.Now);

        Assert.True(desk.Gate.TryReserve(desk.Limited, desk.Now));
        Assert.False(desk.Gate.TryReserve(desk.Limited, desk.Now));
    }

    [Fact]
    public void A_refused_job_asks_for_a_share_at_once()
    {
        var desk = new GateDesk();
        desk.Exchange();
        Assert.False(desk.Gate.TryReserve(desk.Limited, desk.Now));

        desk.Now += 25;
        var request = desk.Request();

        var demand = Assert.Single(request.Demands);
        Assert.True(demand is { WantedSlots: > 0, HeldSlots: 0 });
        Assert.Equal(1, request.AdoptedNumber);
    }

    [Fact]
    public void A_request_names_what_changed_until_it_is_answered()
    {
        var desk = new GateDesk();
        desk.Exchange(grants: new PermitGrant(desk.Limited.Key, 3, 0));

        desk.Now += 300;
        var request = desk.Request();
        desk.Now += 300;
        var repeated = desk.Request();
        desk.Gate.OnResponse(GateDesk.ResponseTo(repeated, 0), desk.Now);
        desk.Now += 300;

        Assert.Equal(3, Assert.Single(request.Demands).HeldSlots);
        Assert.Equal((new Term(4), 1L), (request.AdoptedTerm, request.AdoptedNumber));
        Assert.Equal(3, Assert.Single(repeated.Demands).HeldSlots);
        Assert.Empty(desk.Request().Demands);
    }

    [Fact]
    public void What_is_in_use_of_a_share_that_was_taken_back_is_held_until_it_is_over()
    {
        var desk = new GateDesk();
        desk.Exchange(grants: new PermitGrant(desk.Limited.Key, 3, 0));
        Assert.True(desk.Gate.TryReserve(desk.Limited, desk.Now));

        desk.Now += 300;
        desk.Exchange(grants: new PermitGrant(desk.Limited.Key, 0, 0));
        desk.Now += 25;
        Assert.Equal(1, Assert.Single(desk.Request().Demands).HeldSlots);
        Assert.False(desk.Gate.TryReserve(desk.Limited, desk.Now));
        desk.Gate.Unreserve(desk.Limited, desk.Now, written: false);

        desk.Now += 25;
        Assert.Equal(0, Assert.Single(desk.Request().Demands).HeldSlots);
    }

    [Fact]
    public void No_later_answer_brings_back_the_shares_of_a_permit_that_ended()
    {
        var desk = new GateDesk();
        desk.Exchange(grants: new PermitGrant(desk.Limited.Key, 3, 0));
        desk.Now += 1_000;

        var request = desk.Request();
        desk.Gate.OnResponse(GateDesk.ResponseTo(request, 0), desk.Now);

        Assert.Equal(0, Assert.Single(request.Demands).HeldSlots);
        Assert.False(desk.Gate.TryReserve(desk.Limited, desk.Now));
    }

    [Fact]
    public void A_grant_that_arrives_after_its_permit_gives_nothing_in_the_next_permit()
    {
        var desk = new GateDesk();
        desk.Exchange(grants: new PermitGrant(desk.Limited.Key, 0, 0));
        desk.Now += 300;
        var late = desk.Request();
        desk.Now += 1_000;
        var next = desk.Request();

        desk.Gate.OnResponse(GateDesk.ResponseTo(late, 0, new PermitGrant(desk.Limited.Key, 3, 0)), desk.Now);
        desk.Gate.OnResponse(GateDesk.ResponseTo(next, 0), desk.Now);

        Assert.False(desk.Gate.TryReserve(desk.Limited, desk.Now));
    }

    [Fact]
    public void With_slow_commits_slots_are_reserved_further_ahead()
    {
        var desk = new GateDesk();
        desk.Exchange(grants: new PermitGrant(desk.Paced.Key, 0, 100));
        var written = desk.SendFor(10_000, commitMs: 100);

        Assert.InRange(written, 920, 1_000);
    }

    [Fact]
    public void No_second_of_the_clock_holds_more_than_the_share_however_shares_change()
    {
        var runs = Gen.Select(Gen.ULong, Gen.Int[1, 300]);
        runs.SampleFixed((seed, share) => Pace(seed, share), iter: 200);
    }

    [Fact]
    public void Nothing_is_saved_up_beyond_a_step()
    {
        var pacer = default(WritePacer);
        var now = new MonoMs(100_000);
        var taken = 0;
        while (pacer.TryTake(1_000, now))
        {
            taken++;
        }

        Assert.InRange(taken, 10, 11);
    }

    private static void Pace(ulong seed, int share)
    {
        var draws = new SplitMix64(seed);
        var pacer = default(WritePacer);
        var writes = new Queue<long>();
        for (var now = 0L; now < 6_000; now += draws.Between(0, 3))
        {
            var present = draws.Chance(1, 3) ? (int)draws.Between(1, share) : share;
            if (!pacer.TryTake(present, new MonoMs(now)))
            {
                continue;
            }

            writes.Enqueue(now);
            while (writes.Peek() <= now - 1_010)
            {
                writes.Dequeue();
            }

            Assert.True(writes.Count <= share, $"{writes.Count} of {share}");
        }
    }
}
