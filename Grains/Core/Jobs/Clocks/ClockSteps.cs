using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Notices from the times of commands that the clock has stepped back. The leader then rewinds the rows
/// whose waits may have been computed from the wrong time. A vnode has one instance for its lanes, and one in its
/// <see cref="WaitTable"/>.</summary>
internal sealed class ClockSteps
{
    /// <summary>The largest fall of the clock that does not count as a step, in ms. Commands can wait before they are
    /// proposed, and the time of a group lags while the readings of its clocks are delayed. Neither may shorten a gap.
    /// </summary>
    public const int ToleranceMs = 5_000;

    /// <summary>The latest time that was noted since the last step; 0 below feature level 5.</summary>
    public UnixMs Latest { get; private set; }

    /// <summary>The command since which the rows need a rewind; none if they do not.</summary>
    public CommandNumber Rewind { get; private set; }

    public bool IsWatching => Latest != default;

    public static bool IsTakenBack(UnixMs earlier, UnixMs now) => earlier - now > ToleranceMs;

    /// <summary>Returns whether the leader has to begin or continue a rewind.</summary>
    public bool NeedsRewind(UnixMs now) => !IsWatching || Rewind != CommandNumber.None || IsTakenBack(Latest, now);

    /// <summary>Records a command's time. The first command starts a rewind if there are older rows.</summary>
    public void Note(CommandNumber command, UnixMs time, bool hasOldRows)
    {
        if (IsWatching ? IsTakenBack(Latest, time) : hasOldRows)
        {
            Rewind = command;
            Latest = time;
        }

        Raise(time);
    }

    /// <summary>Records a time without starting a rewind.</summary>
    public void Raise(UnixMs time) => Latest = new UnixMs(Math.Max(1, Math.Max(Latest.Value, time.Value)));

    /// <summary>A rewind does not count if the clock has stepped back again meanwhile.</summary>
    public void EndRewind(CommandNumber rewind)
    {
        if (rewind == Rewind)
        {
            Rewind = CommandNumber.None;
        }
    }

    public void Write(ByteWriter writer)
    {
        writer.VarI64(Latest.Value);
        writer.VarI64(Rewind.Value);
    }

    public void Read(ref ByteReader reader)
    {
        Latest = reader.Time();
        Rewind = reader.Number();
    }
}
