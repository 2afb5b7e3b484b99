namespace TimeMachine.Core.Jobs;

/// <summary>Keeps a rewind open, on the leader, while the clock is before the start of some rows.</summary>
/// <remarks>Such a row cannot be due, and the clock may be wrongly behind. So the row stays as it is, and the rewind is
/// repeated when the clock has reached its start. The next leader finds the rewind open, and does the same.</remarks>
internal sealed class RewindPause(ClockSteps clock)
{
    /// <summary>Limits how often the rows are read while the clock passes many starts, in ms.</summary>
    private const int PauseMsMin = 10_000;

    private CommandNumber _rewind;
    private UnixMs _until;
    private UnixMs? _firstStart;

    /// <summary>Whether the open rewind has already read all rows once.</summary>
    public bool IsRepeat => _rewind != CommandNumber.None && _rewind == clock.Rewind;

    public bool NeedsRewind(UnixMs time) =>
        IsRepeat && time < _until ? ClockSteps.IsTakenBack(clock.Latest, time) : clock.NeedsRewind(time);

    /// <summary>Leaves a row for a later pass, if the clock is before its start.</summary>
    public bool TryDefer(UnixMs start, UnixMs time)
    {
        if (!ClockSteps.IsTakenBack(start, time))
        {
            return false;
        }

        if (_firstStart is null || start < _firstStart)
        {
            _firstStart = start;
        }

        return true;
    }

    /// <returns>The rewind that has ended; none if rows were deferred.</returns>
    public CommandNumber EndPass(UnixMs time)
    {
        if (_firstStart is not { } start)
        {
            return clock.Rewind;
        }

        _rewind = clock.Rewind;
        _until = UnixMs.Max(start, time + PauseMsMin);
        _firstStart = null;
        return CommandNumber.None;
    }
}
