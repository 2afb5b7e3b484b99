using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>A vnode's last restart after a lost majority; default if it had none.</summary>
/// <param name="Number">The number of the restart's command.</param>
/// <param name="Time">Its time. The lost majority has sent nothing after it.</param>
/// <param name="PositionsAhead">Added to a log index to form the positions of events.</param>
internal readonly record struct RestartMark(CommandNumber Number, UnixMs Time, long PositionsAhead)
{
    /// <summary>Returns whether the lost entries may have had a claim for a waiting job. They may also have created
    /// the job of a schedule, which the schedule then creates again.</summary>
    public bool MayHaveSent(JobRow row) =>
        Number != CommandNumber.None && WasDue(row) && (row.Version < Number || row.Content.Nominal != default);

    public static RestartMark Read(ref ByteReader reader) =>
        reader.AtEnd ? default : new RestartMark(reader.Number(), reader.Time(), reader.VarI64());

    /// <summary>Writes nothing unless there was a restart, so that the bytes need no feature level.</summary>
    public void Write(ByteWriter writer)
    {
        if (Number != CommandNumber.None)
        {
            writer.VarI64(Number.Value);
            writer.VarI64(Time.Value);
            writer.VarI64(PositionsAhead);
        }
    }

    /// <summary>The job of a lane is due anew when it gets a place, but the lost entries may have given it one.
    /// </summary>
    private bool WasDue(JobRow row) => (row.IsInLane && row.AttemptCount == 0 ? row.TriggerTime : row.Due) < Time;
}
