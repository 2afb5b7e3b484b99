using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Notices from the times of commands that the clock has stepped back. The leader then sweeps the vnode's
/// lanes, because their waits may have been computed from the wrong time.</summary>
internal sealed class ClockSteps
{
    /// <summary>The largest fall of the clock that does not count as a step, in ms. Commands can wait before they are
    /// proposed, and the time of a group lags while the readings of its clocks are delayed. Neither may shorten a gap.
    /// </summary>
    public const int ToleranceMs = 5_000;

    /// <summary>The latest time at which a lane has changed since the last step; 0 below
    /// <see cref="FeatureLevel.LaneOrder"/>.</summary>
    public UnixMs Latest { get; private set; }

    /// <summary>The command since which the lanes need a sweep; none if they do not.</summary>
    public CommandNumber Sweep { get; private set; }

    public bool IsWatching => Latest != default;

    public static bool IsTakenBack(UnixMs earlier, UnixMs now) => earlier - now > ToleranceMs;

    /// <summary>Returns whether the leader has to begin or continue a sweep.</summary>
    public bool NeedsSweep(UnixMs now) => !IsWatching || Sweep != CommandNumber.None || IsTakenBack(Latest, now);

    /// <summary>Records a command's time. The first command starts a sweep if there are lanes to upgrade.</summary>
    public void Note(CommandNumber command, UnixMs time, bool hasOldLanes)
    {
        if (IsWatching ? IsTakenBack(Latest, time) : hasOldLanes)
        {
            Sweep = command;
            Latest = time;
        }

        Latest = new UnixMs(Math.Max(1, Math.Max(Latest.Value, time.Value)));
    }

    /// <summary>A sweep does not count if the clock has stepped back again meanwhile.</summary>
    public void EndSweep(CommandNumber sweep)
    {
        if (sweep == Sweep)
        {
            Sweep = CommandNumber.None;
        }
    }

    public void Write(ByteWriter writer)
    {
        writer.VarI64(Latest.Value);
        writer.VarI64(Sweep.Value);
    }

    public void Read(ref ByteReader reader)
    {
        Latest = reader.Time();
        Sweep = reader.Number();
    }
}
