using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Simulation.Flow;

/// <summary>The unfinished jobs of a lane, as its clients can know them.</summary>
internal sealed class LaneModel(string name, GroupId group)
{
    private CommandNumber _termsVersion;

    public string Name => name;

    public GroupId Group => group;

    /// <summary>All but the debounced jobs. A pin hides which of their versions is in the lane.</summary>
    public Dictionary<JobKey, LaneJob> Jobs { get; } = [];

    /// <summary>The debounced jobs that have an open claim.</summary>
    public HashSet<JobKey> DebouncedClaims { get; } = [];

    public bool HasDebounced { get; set; }

    /// <summary>The leader's commands for the lane since the last command for one of its jobs.</summary>
    public int RefillCount { get; set; }

    public LaneTerms Terms { get; private set; }

    public int MostPlaces { get; private set; }

    /// <summary>0 once a command has had a later time.</summary>
    public long GapEndMs { get; set; }

    /// <summary>The time of the command that has last finished a job.</summary>
    public long FreedMs { get; set; }

    /// <summary>No backoff, gap or turn of the lane is later.</summary>
    public long LatestMs { get; set; }

    /// <summary>The true time at which a job has last entered or left.</summary>
    public long ChangedUs { get; set; }

    /// <summary>The terms of the highest version hold, until the lane is empty.</summary>
    public void SetTerms(LaneTerms terms, CommandNumber version)
    {
        if (version > _termsVersion || Jobs.Count == 0)
        {
            Terms = terms;
            _termsVersion = version;
        }

        MostPlaces = Math.Max(MostPlaces, terms.Concurrency);
    }
}
