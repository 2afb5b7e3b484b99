using TimeMachine.Core.Jobs;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Clocks;

/// <summary>The steps of an operator and a leader when the clocks are corrected.</summary>
internal static class CorrectionSteps
{
    public const long HourMs = 3_600_000;
    public const long YearMs = 365 * 24 * HourMs;

    /// <summary>Sets the clock back while the vnode is stopped, and lets a new leader sweep it.</summary>
    public static void SetBack(this AVnode vnode, long stepMs)
    {
        vnode.Restart();
        vnode.Now -= stepMs;
        vnode.SweepWaits();
    }

    public static void SweepWaits(this AVnode vnode)
    {
        var sweeper = new WaitSweeper(vnode.Machine.VNode);
        while (sweeper.IsNeeded(vnode.Now))
        {
            if (sweeper.Plan(vnode.Now) is { } command)
            {
                Assert.True(vnode.Apply(command).IsOk);
            }
        }
    }
}
