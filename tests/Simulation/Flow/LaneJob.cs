using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Simulation.Flow;

/// <summary>A version of a job in a <see cref="LaneModel"/>.</summary>
internal sealed class LaneJob(JobKey key, CommandNumber version, long triggerMs, LaneTerms terms)
{
    public JobKey Key => key;

    public CommandNumber Version => version;

    public long TriggerMs => triggerMs;

    public LaneTerms Terms => terms;

    /// <summary>The true time at which it entered the lane.</summary>
    public long EnteredUs { get; set; }

    public bool IsClaimed { get; set; }

    /// <summary>Whether an attempt has counted since it entered the lane.</summary>
    public bool HasBegun { get; set; }

    /// <summary>Whether it has begun, and the clock has since gone back to over two minutes before its trigger time. It
    /// is then a job for the future, which need not keep its place.</summary>
    public bool IsLeftAhead { get; set; }

    public bool Precedes(LaneJob other) => (TriggerMs, Version).CompareTo((other.TriggerMs, other.Version)) < 0;

    public override string ToString() => $"{key} (version {version}, trigger time {triggerMs})";
}
