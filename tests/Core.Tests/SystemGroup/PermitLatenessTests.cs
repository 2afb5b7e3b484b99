namespace TimeMachine.Core.Tests.SystemGroup;

/// <summary>What a limit costs those who do not reach it.</summary>
public sealed class PermitLatenessTests
{
    private const int JobCount = 400;

    [Theory, Extended]
    [InlineData(3, 1, 0)]
    [InlineData(3, 5, 0)]
    [InlineData(3, 0, 1)]
    [InlineData(3, 0, 5)]
    [InlineData(10, 1, 0)]
    [InlineData(10, 5, 0)]
    [InlineData(10, 0, 1)]
    [InlineData(10, 0, 5)]
    [InlineData(10, 1, 1)]
    public void A_limit_that_is_not_reached_delays_no_job_by_more_than_300_ms(int nodes, int concurrency, int rate)
    {
        var world = new PermitWorld(new PermitWorldOptions
        {
            Nodes = nodes,
            Concurrency = concurrency,
            Rate = rate,
            CommitMsMax = 20,
        });
        world.RunFor(3_000);
        var draws = new SplitMix64(7);

        for (var job = 0; job < JobCount; job++)
        {
            var gapMs = draws.Between(1_050, 2_000) / (rate <= 1 ? 1 : rate / 2);
            world.Nodes[(int)draws.Below(nodes)].Jobs.Enqueue(world.NowUs);
            world.RunFor(gapMs);
        }

        world.RunFor(3_000);
        world.Lateness.Sort();
        Assert.Equal(JobCount, world.Lateness.Count);
        var late = world.Lateness;
        Assert.True(late[JobCount * 99 / 100] <= 300, $"{late[JobCount / 2]}, {late[JobCount * 99 / 100]}, {late[^1]}");
    }

    [Theory]
    [InlineData(15, 110)]
    [InlineData(20, 100)]
    [InlineData(40, 50)]
    [InlineData(100, 50)]
    [InlineData(1_000, 3)]
    public void A_job_gets_spare_rate_from_a_busy_node_within_300_ms(int rate, int busyGapMs)
    {
        var world = new PermitWorld(new PermitWorldOptions { Rate = rate });
        var (busy, idle) = (world.Nodes[0], world.Nodes[1]);
        busy.Demand = 100;
        world.RunFor(3_000);
        busy.Demand = 0;
        RunSteadily(5_000);

        idle.Jobs.Enqueue(world.NowUs);
        RunSteadily(300);

        Assert.Equal(1, idle.Written);

        void RunSteadily(int milliseconds)
        {
            for (var left = milliseconds / busyGapMs; left > 0; left--)
            {
                busy.Jobs.Enqueue(world.NowUs);
                world.RunFor(busyGapMs);
            }
        }
    }

    [Theory]
    [InlineData(10, 0, 20, 8)]
    [InlineData(3, 0, 50, 25)]
    [InlineData(3, 0, 100, 60)]
    [InlineData(3, 8, 100, 20)]
    [InlineData(3, 8, 100, 60)]
    public void Jobs_at_random_times_and_nodes_do_not_wait_for_a_cooldown(
        int nodes, int concurrency, int rate, int perSecond)
    {
        var world = new PermitWorld(new PermitWorldOptions
        {
            Nodes = nodes,
            Concurrency = concurrency,
            Rate = rate,
            HasHangs = false,
        });

        RunRandomJobs(world, perSecond);

        var late = world.Lateness.Order().ToList();
        Assert.Equal(30 * perSecond, late.Count);
        Assert.True(late[^1] <= 750, $"{late[late.Count / 2]}, {late[late.Count * 99 / 100]}, {late[^1]}");
    }

    [Theory]
    [InlineData(5, 40, 24, 2_000)]
    [InlineData(9, 20, 13, 2_000)]
    [InlineData(9, 20, 16, 4_000)]
    [InlineData(27, 40, 32, 4_000)]
    public void No_node_starves_while_most_of_a_small_rate_is_used(int nodes, int rate, int perSecond, int lateMsMax)
    {
        var world = new PermitWorld(new PermitWorldOptions { Nodes = nodes, Rate = rate, HasHangs = false });

        RunRandomJobs(world, perSecond);

        Assert.Equal(30 * perSecond, world.Lateness.Count);
        Assert.InRange(world.Lateness.Max(), 0, lateMsMax);
    }

    [Fact]
    public void A_single_job_takes_one_unit_of_a_small_rate()
    {
        var world = new PermitWorld(new PermitWorldOptions { Rate = 40 });
        world.RunFor(3_000);

        world.Nodes[1].Jobs.Enqueue(world.NowUs);

        Assert.Equal(1, world.WrittenIn(300));
        Assert.Equal(1, world.Nodes[1].Gate.HeldOf(PermitWorld.Key).Rate);
    }

    [Fact]
    public void A_burst_gets_the_whole_of_a_small_rate_at_once()
    {
        var world = new PermitWorld(new PermitWorldOptions { Rate = 40 });
        world.RunFor(3_000);

        world.Nodes[1].Demand = 40;
        world.RunFor(75);

        Assert.Equal(40, world.Nodes[1].Gate.HeldOf(PermitWorld.Key).Rate);
    }

    [Fact]
    public void A_job_gets_unused_rate_from_a_new_granter_within_300_ms()
    {
        var world = new PermitWorld(new PermitWorldOptions { Rate = 10 });
        world.RunFor(3_000);

        world.Elect(world.Nodes[1]);
        world.Nodes[2].Jobs.Enqueue(world.NowUs);

        Assert.Equal(1, world.WrittenIn(300));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(5, 0)]
    [InlineData(0, 5)]
    public void A_limit_that_all_of_ten_nodes_want_goes_round_within_seconds(int concurrency, int rate)
    {
        var world = new PermitWorld(new PermitWorldOptions { Nodes = 10, Concurrency = concurrency, Rate = rate });
        world.Nodes.ForEach(node => node.Demand = 3);
        world.RunFor(5_000);
        var before = world.Nodes.ConvertAll(node => node.Written);

        world.RunFor(8_000);

        Assert.All(world.Nodes, node => Assert.True(node.Written > before[node.Id.Value - 1], $"{node.Id} starves"));
    }

    /// <summary>Runs 30 s of jobs at random times and nodes, with 3 s before and after them.</summary>
    private static void RunRandomJobs(PermitWorld world, int perSecond)
    {
        world.RunFor(3_000);
        var draws = new SplitMix64(7);
        for (var job = 0; job < 30 * perSecond; job++)
        {
            world.Nodes[(int)draws.Below(world.Nodes.Count)].Jobs.Enqueue(world.NowUs);
            world.RunFor(draws.Between(0, 2_000 / perSecond));
        }

        world.RunFor(3_000);
    }
}
