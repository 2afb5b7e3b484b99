namespace TimeMachine.Core.Jobs.Losses;

/// <summary>Sets aside the jobs that may have been cancelled or delivered in a state that was lost.</summary>
/// <remarks>Such a job has the state <see cref="JobState.Unknown"/>, so nothing sends it. Its retention does not expire
/// until a redrive or a cancel.</remarks>
internal static class Doubts
{
    /// <summary>The <see cref="JobRow.FinishedAt"/> of a job in doubt.</summary>
    public static readonly UnixMs Never = new(JobRow.TimeMsMax);

    /// <summary>How many of the latest attempts the job keeps.</summary>
    private const int AttemptsMax = 256;

    public static bool IsInDoubt(JobRow row) =>
        row is { State: JobState.Unknown, Attempts: [.., { Error: AttemptError.InDoubt }] } && row.FinishedAt == Never;

    /// <summary>Returns whether an outdated row must be put in doubt. A dead job may have been redriven and delivered
    /// since, and the next bulk redrive would send it again.</summary>
    public static bool CanApplyTo(JobRow row) => row.IsUnfinished || (row.KeepsBody && !IsInDoubt(row));

    /// <summary>Returns the row of a job in doubt. Of a debounced job, only the newest version remains.</summary>
    /// <param name="row">The row as a store or a backup has it.</param>
    /// <param name="time">The time of the repair or the restore.</param>
    public static JobRow Of(JobRow row, UnixMs time)
    {
        Invariant.Require(CanApplyTo(row));
        var newest = row.Successor ?? row;
        var attempts = new List<AttemptRecord>(newest.Attempts);
        attempts.RemoveRange(0, Math.Max(0, attempts.Count - AttemptsMax));
        attempts.Add(new AttemptRecord(newest.AttemptCount + 1, time, 0, AttemptError.InDoubt, 0));
        var inDoubt = newest with
        {
            // A job whose time has come may have arrived, so its next attempt must not claim to be the first.
            AttemptCount = newest.AttemptCount + (newest.TriggerTime <= time ? 1 : 0),
            Attempts = attempts,
            LastClaim = CommandNumber.None,
            Debounce = null,
            Requests = row.Requests,
        };
        return inDoubt.EndedAs(JobState.Unknown, ReplayRules.Current, endedAt: time, retainedFrom: Never);
    }
}
