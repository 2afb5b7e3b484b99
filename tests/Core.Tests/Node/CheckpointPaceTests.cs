using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>64 replicas that all change at time 0.</summary>
public sealed class CheckpointPaceTests
{
    private const int ReplicaCount = 64;
    private static readonly CheckpointOptions Options = new();

    [Theory]
    [InlineData(20)]
    [InlineData(1_000)]
    public void Checkpoints_begin_early_and_are_spread_until_the_age_limit(int takesMs)
    {
        var starts = StartsOf(takesMs);

        Assert.Equal(45_000, starts[0]);
        Assert.All(starts.Zip(starts.Skip(1)), static pair => Assert.InRange(pair.Second - pair.First, 2_000, 2_200));
        Assert.InRange(starts[^1], 0, Options.AgeMsMax);
    }

    [Fact]
    public void At_the_age_limit_a_second_checkpoint_begins_beside_the_running_one()
    {
        var starts = StartsOf(takesMs: 7_000);

        Assert.Contains(Options.AgeMsMax, starts);
    }

    [Fact]
    public void The_delays_of_rare_searches_do_not_add_up() =>
        Assert.InRange(StartsOf(takesMs: 20, stepMs: 1_500)[^1], 0, Options.AgeMsMax - 1);

    [Fact]
    public void A_busy_replica_does_not_take_the_turn_of_another()
    {
        var (policy, busy, calm) = (new CheckpointPolicy(Options), new GroupId(1), new GroupId(2));
        var (taken, applied, now) = (new List<GroupId>(), new LogIndex(Options.EntriesMax), new MonoMs(100_000));
        policy.Add(busy, default);
        policy.Add(calm, default);
        policy.OnApplied(calm, new LogIndex(1), freshBytes: 100, default);
        policy.OnApplied(busy, applied, freshBytes: 100, now);

        policy.Take(now, taken);
        policy.OnEnded(busy, applied, now);
        policy.Take(now, taken);

        Assert.Equal([busy, calm], taken);
    }

    private static List<long> StartsOf(int takesMs, int stepMs = 10)
    {
        var policy = new CheckpointPolicy(Options);
        for (var group = 1; group <= ReplicaCount; group++)
        {
            policy.Add(new GroupId(group), default);
            policy.OnApplied(new GroupId(group), new LogIndex(1), freshBytes: 100, default);
        }

        var (taken, starts, ended) = (new List<GroupId>(), new List<long>(), 0);
        for (var now = 0L; now < 4 * Options.AgeMsMax; now += stepMs)
        {
            while (ended < starts.Count && starts[ended] + takesMs <= now)
            {
                policy.OnEnded(taken[ended++], new LogIndex(1), new MonoMs(now));
            }

            policy.Take(new MonoMs(now), taken);
            starts.AddRange(Enumerable.Repeat(now, taken.Count - starts.Count));
        }

        Assert.Equal(ReplicaCount, starts.Count);
        return starts;
    }
}
