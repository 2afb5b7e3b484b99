using CsCheck;

namespace TimeMachine.Core.Tests.SystemGroup;

public sealed class PermitTests
{
    [Theory]
    [InlineData(10, 1)]
    [InlineData(10, 3)]
    [InlineData(100, 1)]
    [InlineData(100, 3)]
    [InlineData(1000, 1)]
    [InlineData(1000, 3)]
    public void Nine_tenths_of_a_rate_are_used_wherever_the_demand_is(int rate, int demanding)
    {
        var world = new PermitWorld(new PermitWorldOptions { Rate = rate });
        world.Nodes.Take(demanding).ToList().ForEach(node => node.Demand = 50);
        world.RunFor(6_000);

        var used = world.WrittenIn(10_000);

        Assert.InRange(used, rate * 9, rate * 10);
    }

    [Fact]
    public void All_slots_are_used_wherever_the_demand_is()
    {
        var world = new PermitWorld(new PermitWorldOptions { Concurrency = 10, AttemptMsMax = 300 });
        world.Nodes[2].Demand = 50;
        world.RunFor(4_000);
        Assert.Equal(10, world.Nodes[2].Gate.InUse(PermitWorld.Key));

        world.Nodes[0].Demand = 50;
        world.RunFor(4_000);

        Assert.InRange(world.Nodes[0].Gate.InUse(PermitWorld.Key), 4, 6);
        Assert.InRange(world.Nodes[2].Gate.InUse(PermitWorld.Key), 4, 6);
    }

    [Fact]
    public void A_rate_follows_the_demand_to_another_node()
    {
        var world = new PermitWorld(new PermitWorldOptions { Rate = 100 });
        world.Nodes[0].Demand = 50;
        world.RunFor(5_000);

        world.Nodes[0].Demand = 0;
        world.Nodes[1].Demand = 50;
        world.RunFor(9_000);
        var before = world.Nodes[1].Written;
        world.RunFor(5_000);

        Assert.InRange(world.Nodes[1].Written - before, 450, 500);
    }

    [Fact]
    public void The_last_slot_of_a_route_goes_round_among_the_nodes_that_want_it()
    {
        var world = new PermitWorld(new PermitWorldOptions { Concurrency = 1 });
        world.Nodes.ForEach(node => node.Demand = 1);

        world.RunFor(45_000);

        Assert.All(world.Nodes, node => Assert.True(node.Written > 50, $"{node.Id}: {node.Written}"));
    }

    [Fact]
    public void A_lost_nodes_slots_come_back_only_after_permit_send_deadline_and_timeout()
    {
        var world = new PermitWorld(new PermitWorldOptions
        {
            Concurrency = 4,
            TimeoutMs = 2_000,
            AttemptMsMax = 1_000,
            DriftPerMille = 0,
        });
        world.Nodes[1].Demand = 50;
        world.RunFor(3_000);
        Assert.Equal(4, world.Nodes[1].Gate.InUse(PermitWorld.Key));

        PermitWorld.Crash(world.Nodes[1]);
        world.Nodes[2].Demand = 50;
        world.RunFor(3_600);
        Assert.Equal(0, world.Nodes[2].Written);

        world.RunFor(1_500);
        Assert.Equal(4, world.Nodes[2].Gate.InUse(PermitWorld.Key));
    }

    [Fact]
    public void The_slots_that_a_lost_node_leaves_are_shared_by_the_others()
    {
        var world = new PermitWorld(new PermitWorldOptions
        {
            Concurrency = 4,
            TimeoutMs = 20_000,
            AttemptMsMax = 10,
            DriftPerMille = 0,
            HasHangs = false,
        });
        world.Nodes[0].Demand = 50;
        world.Nodes[1].Demand = 50;
        world.RunFor(3_000);
        PermitWorld.Crash(world.Nodes[1]);
        world.RunFor(2_000);

        world.Nodes[2].Demand = 50;
        world.RunFor(1_000);

        Assert.True(world.Nodes[2].Written > 0);
    }

    [Fact]
    public void A_lost_nodes_rate_comes_back_after_permit_and_rest()
    {
        var world = new PermitWorld(new PermitWorldOptions { Rate = 50, DriftPerMille = 0 });
        world.Nodes[1].Demand = 50;
        world.RunFor(3_000);

        world.Nodes[1].IsCut = true;
        world.Nodes[2].Demand = 50;
        world.RunFor(4_000);

        Assert.InRange(world.WrittenIn(2_000), 90, 100);
    }

    [Fact]
    public void A_node_that_is_heard_but_hears_nothing_loses_its_share()
    {
        var world = new PermitWorld(new PermitWorldOptions { Rate = 60, DriftPerMille = 0 });
        world.Nodes.ForEach(node => node.Demand = 50);
        world.RunFor(5_000);

        world.Nodes[2].IsDeaf = true;
        world.RunFor(8_000);

        Assert.InRange(world.WrittenIn(2_000), 108, 120);
    }

    [Fact]
    public void A_cut_off_node_claims_nothing_after_two_seconds_even_for_a_route_without_limits()
    {
        var world = new PermitWorld(new PermitWorldOptions { DriftPerMille = 0 });
        world.Nodes[1].Demand = 1;
        world.RunFor(1_000);
        Assert.True(world.Nodes[1].Written > 0);

        world.Nodes[1].IsCut = true;
        world.RunFor(2_050);
        var before = world.Nodes[1].Written;
        world.RunFor(1_000);

        Assert.Equal(before, world.Nodes[1].Written);
    }

    [Fact]
    public void Neither_limit_is_ever_passed_whatever_happens()
    {
        var worlds =
            from seed in Gen.ULong
            from concurrency in Gen.Int[0, 12]
            from rate in Gen.Int[0, 80]
            from loss in Gen.Int[0, 30]
            from longDelay in Gen.Int[0, 30]
            from commit in Gen.Int[2, 120]
            from timeout in Gen.Int[50, 1_500]
            select new PermitWorldOptions
            {
                Nodes = 4,
                Concurrency = concurrency,
                Rate = rate,
                LossPercent = loss,
                LongDelayPercent = longDelay,
                CommitMsMax = commit,
                TimeoutMs = timeout,
                Seed = seed,
            };

        worlds.SampleFixed(RunRoughly, iter: 100);
    }

    [Theory]
    [InlineData(20)]
    [InlineData(200)]
    public void A_rate_holds_while_shares_are_returned_and_the_granter_changes(int rate) => Gen.ULong.SampleFixed(
        seed =>
        {
            var world = new PermitWorld(new PermitWorldOptions { Rate = rate, Seed = seed });
            var draws = new SplitMix64(seed);
            for (var round = 0; round < 12; round++)
            {
                var (stopping, next) = (world.Nodes[round % 3], world.Nodes[(round + 1) % 3]);
                world.Nodes.ForEach(node => node.Demand = (int)draws.Below(2) * 20);
                world.RunFor(draws.Between(100, 1_200));
                world.Nodes.ForEach(static node => node.Demand = 20);
                stopping.Gate.Close();
                world.RunFor(draws.Between(0, 200));
                world.Elect(next);
                PermitWorld.Crash(stopping);
                world.Restart(stopping);
            }
        },
        iter: 20);

    /// <summary>A holder whose share falls has sent some jobs at the faster pace of before.</summary>
    [Theory]
    [InlineData(33, 815866196, 8, 115, 29, 19, 77)]
    [InlineData(47, 17669241369523876877, 12, 556, 0, 17, 30)]
    [InlineData(51, 17621583842410447798, 12, 1_323, 7, 16, 100)]
    public void A_share_that_falls_keeps_the_room_of_what_was_sent_by_the_larger_one(
        int rate, ulong seed, int concurrency, int timeoutMs, int loss, int longDelay, int commitMsMax) =>
        RunRoughly(new PermitWorldOptions
        {
            Nodes = 4,
            Concurrency = concurrency,
            Rate = rate,
            LossPercent = loss,
            LongDelayPercent = longDelay,
            CommitMsMax = commitMsMax,
            TimeoutMs = timeoutMs,
            Seed = seed,
        });

    private static void RunRoughly(PermitWorldOptions options)
    {
        var world = new PermitWorld(options);
        var draws = new SplitMix64(options.Seed);
        for (var round = 0; round < 30; round++)
        {
            Disturb(world, ref draws);
            world.RunFor(draws.Between(10, 1_500));
        }

        foreach (var node in world.Nodes)
        {
            node.IsCut = false;
            node.IsDeaf = false;
            node.Demand = 5;
            if (!node.IsUp)
            {
                world.Restart(node);
            }
        }

        world.RunFor(6_000 + (2 * options.TimeoutMs));
        var isQuiet = options.LossPercent < 10 && options.LongDelayPercent < 10;
        var written = world.WrittenIn(1_500 + (2 * options.TimeoutMs));
        Assert.True(!isQuiet || written > 0, $"nothing is sent, seed {options.Seed}");
    }

    private static void Disturb(PermitWorld world, ref SplitMix64 draws)
    {
        var node = world.Nodes[(int)draws.Below(world.Nodes.Count)];
        node.Demand = draws.Chance(1, 2) ? (int)draws.Between(0, 20) : node.Demand;
        switch (draws.Below(7))
        {
            case 0 when node.IsUp && !node.IsCut:
                world.Elect(node);
                break;
            case 1:
                node.IsCut = !node.IsCut;
                break;
            case 2:
                node.IsDeaf = !node.IsDeaf;
                break;
            case 3 when node.IsUp && node != world.Leader:
                PermitWorld.Crash(node);
                break;
            case 4 when !node.IsUp:
                world.Restart(node);
                break;
            default:
                break;
        }
    }
}
