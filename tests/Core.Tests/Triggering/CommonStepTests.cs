using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>Wall clocks that step together: a host slept, or nodes started before the first synchronization.</summary>
public sealed class CommonStepTests
{
    private const int HeartbeatMs = 50;
    private const long BaseMs = 1_000_000_000;

    [Theory]
    [InlineData(3_600_000)]
    [InlineData(-3_600_000)]
    [InlineData(200)]
    public void A_step_of_all_wall_clocks_is_followed_within_two_heartbeats(long stepMs)
    {
        var clocks = new Clocks(3);
        clocks.Run(1_000);

        clocks.Step(stepMs, count: 3);
        clocks.Run(2 * HeartbeatMs);

        Assert.All(clocks.ErrorsMs, errorMs => Assert.Equal(stepMs, errorMs));
    }

    [Theory]
    [InlineData(0, 0, -400)]
    [InlineData(0, 0, 400)]
    [InlineData(-500, 0, 500)]
    [InlineData(-400, -200, 0, 200, 400)]
    public void Nodes_whose_clocks_are_slightly_off_follow_any_common_step(params int[] errorsMs)
    {
        for (var stepMs = -2_000L; stepMs <= 2_000; stepMs += 25)
        {
            var clocks = Clocks.OffBy(errorsMs);
            clocks.Run(1_000);

            clocks.Step(stepMs, errorsMs.Length);
            clocks.Run(2 * HeartbeatMs);

            Assert.Equal(errorsMs.Select(errorMs => errorMs + stepMs), clocks.ErrorsMs);
        }
    }

    [Theory]
    [InlineData(3_600_000)]
    [InlineData(-3_600_000)]
    [InlineData(-700)]
    public void A_node_that_is_slightly_behind_follows_a_step_while_another_is_cut_off(long stepMs)
    {
        var clocks = Clocks.OffBy(-400, 0, 0);
        clocks.Run(1_000);

        clocks.CutOff = 2;
        clocks.Run(3_000);
        clocks.Step(stepMs, count: 3);
        clocks.Run(2 * HeartbeatMs);

        Assert.Equal([stepMs - 400, stepMs, 0], clocks.ErrorsMs);
    }

    [Theory]
    [InlineData(501)]
    [InlineData(-501)]
    public void A_step_of_one_clock_by_over_half_a_second_is_not_followed(long stepMs)
    {
        var clocks = new Clocks(3);
        clocks.Run(1_000);

        clocks.Step(stepMs, count: 1);
        clocks.Run(10_000);

        Assert.Equal([0, 0, 0], clocks.ErrorsMs);
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(5, 2)]
    public void A_step_of_a_minority_is_never_followed(int nodes, int stepped)
    {
        var clocks = new Clocks(nodes);
        clocks.Run(1_000);

        clocks.Step(3_600_000, stepped);
        clocks.Run(120_000);

        Assert.All(clocks.ErrorsMs, errorMs => Assert.Equal(0, errorMs));
    }

    [Fact]
    public void A_node_that_was_cut_off_follows_once_it_hears_a_majority()
    {
        var clocks = new Clocks(3);
        clocks.Run(1_000);

        clocks.CutOff = 2;
        clocks.Step(3_600_000, count: 3);
        clocks.Run(5_000);
        var whileCutOff = clocks.ErrorsMs;
        clocks.CutOff = null;
        clocks.Run(2 * HeartbeatMs);

        Assert.Equal([3_600_000, 3_600_000, 0], whileCutOff);
        Assert.Equal([3_600_000, 3_600_000, 3_600_000], clocks.ErrorsMs);
    }

    [Theory]
    [InlineData(3_600_000)]
    [InlineData(-3_600_000)]
    public void Jobs_created_after_a_step_are_sent_on_time_by_the_new_clocks(long stepMs)
    {
        var rig = new TriggerRig();
        rig.PutRoute("r");
        rig.Elect(0);
        rig.Create("before", triggerAt: 500);
        rig.RunTo(3_000);

        Array.ForEach(rig.Nodes, node => node.SkewMs = stepMs);
        rig.RunTo(4_000);
        rig.Create("after", triggerAt: 10_000 + stepMs);
        rig.RunTo(12_000);

        Assert.Equal(["before", "after"], rig.Arrivals.Select(arrival => arrival.Job));
        Assert.InRange(rig.Arrivals[1].At, 10_000, 10_050);
    }

    [Fact]
    public void Clocks_that_were_a_day_ahead_for_a_moment_neither_delay_nor_end_jobs_with_an_expiry()
    {
        const long DayMs = 86_400_000;
        var rig = new TriggerRig();
        rig.PutRoute("r");
        rig.Elect(0);
        rig.Create("before", triggerAt: 1_500);
        rig.RunTo(1_000);
        Array.ForEach(rig.Nodes, node => node.SkewMs = DayMs);
        rig.RunTo(2_000);
        Assert.Single(rig.Arrivals);

        Array.ForEach(rig.Nodes, node => node.SkewMs = 0);
        rig.RunTo(2_100);
        for (var i = 0; i < 100; i++)
        {
            rig.Create($"{i}", triggerAt: 3_000, change: request => request.With(expireAfterMs: 600_000));
        }

        rig.RunTo(4_000);

        Assert.Equal(101, rig.Arrivals.Count);
        Assert.Equal(0, rig.Engine.Counters.ClaimsRefused);
    }

    /// <summary>Nodes that sample their clocks every 10 ms and tell each other at each heartbeat.</summary>
    private sealed class Clocks(int count)
    {
        private readonly DueClock[] _clocks =
            [.. Enumerable.Range(1, count).Select(id => new DueClock(new NodeId(id), new DueClockOptions()))];

        private readonly long[] _stepsMs = new long[count];
        private long _nowMs;

        public int? CutOff { get; set; }

        /// <summary>How far each due clock is ahead of true time.</summary>
        public long[] ErrorsMs => [.. _clocks.Select(clock => clock.Own(new MonoMs(_nowMs)).Value - BaseMs - _nowMs)];

        public static Clocks OffBy(params int[] errorsMs)
        {
            var clocks = new Clocks(errorsMs.Length);
            errorsMs.CopyTo(clocks._stepsMs, 0);
            return clocks;
        }

        public void Step(long stepMs, int count)
        {
            for (var i = 0; i < count; i++)
            {
                _stepsMs[i] += stepMs;
            }
        }

        public void Run(long ms)
        {
            for (var until = _nowMs + ms; _nowMs < until; _nowMs += 10)
            {
                for (var i = 0; i < _clocks.Length; i++)
                {
                    _clocks[i].Sample(new MonoMs(_nowMs), new UnixMs(BaseMs + _nowMs + _stepsMs[i]));
                }

                if (_nowMs % HeartbeatMs == 0)
                {
                    Tell();
                }
            }
        }

        private void Tell()
        {
            var now = new MonoMs(_nowMs);
            for (var from = 0; from < _clocks.Length; from++)
            {
                for (var to = 0; to < _clocks.Length; to++)
                {
                    if (from != to && from != CutOff && to != CutOff)
                    {
                        var sender = _clocks[from];
                        _clocks[to].OnPeerReading(new NodeId(from + 1), sender.Own(now), sender.Wall(now), now);
                    }
                }
            }
        }
    }
}
