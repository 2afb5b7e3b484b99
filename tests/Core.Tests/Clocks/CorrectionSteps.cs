using TimeMachine.Core.Jobs;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Clocks;

/// <summary>The steps of an operator and a leader when the clocks are corrected.</summary>
internal static class CorrectionSteps
{
    public const long HourMs = 3_600_000;
    public const long YearMs = 365 * 24 * HourMs;

    /// <summary>Sets the clock back while the vnode is stopped, and lets a new leader rewind it.</summary>
    public static void SetBack(this AVnode vnode, long stepMs)
    {
        vnode.Restart();
        vnode.Now -= stepMs;
        vnode.RewindWaits();
    }

    public static void RewindWaits(this AVnode vnode)
    {
        var rewinder = new WaitRewinder(vnode.Machine.VNode);
        while (rewinder.IsNeeded(vnode.Now))
        {
            if (rewinder.Plan(vnode.Now) is { } command)
            {
                Assert.True(vnode.Apply(command).IsOk);
            }
        }
    }
}
