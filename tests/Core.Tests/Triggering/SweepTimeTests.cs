namespace TimeMachine.Core.Tests.Triggering;

public sealed class SweepTimeTests
{
    [Fact]
    public void Sweeps_begin_at_shared_moments_whenever_their_vnode_was_changed()
    {
        var rig = new TriggerRig();
        var times = new List<long>();
        rig.PutRoute("r");
        rig.Elect(0);
        rig.RunTo(5_000);
        rig.OnScan = scan =>
        {
            // Only a sweep ends in the past.
            if (scan.ToExclusive.Value < TriggerRig.BaseMs + rig.Now)
            {
                times.Add(rig.Now);
            }
        };

        for (var number = 1; number <= 8; number++)
        {
            rig.RunTo(rig.Now + 3_137);
            rig.Create("j" + number, triggerAt: rig.Now + 10);
        }

        Assert.InRange(times.Count, 7, 16);
        Assert.Single(times.DistinctBy(static at => at % 500));
    }
}
