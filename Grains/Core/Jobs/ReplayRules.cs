namespace TimeMachine.Core.Jobs;

/// <summary>The rules by which the commands of an entry are applied: those of the release that has written it.
/// </summary>
/// <remarks>An entry must have the same effect on every replica and in every replay, so released rules never change.
/// Only the logs of old data have entries with other than the <see cref="Current"/> rules.</remarks>
/// <param name="Version">The version of the entry's <see cref="CommandBatch"/>.</param>
public readonly record struct ReplayRules(byte Version)
{
    /// <summary>The rules of the releases before 0.1.0.</summary>
    public static readonly ReplayRules First = new(1);

    /// <summary>The rules of each entry that this version writes.</summary>
    public static readonly ReplayRules Current = new(4);

    /// <summary>Whether the rules are those before 0.1.0. A schedule then keeps the jobs that finished last, a bulk
    /// cancel skips a job that was moved, and a full database refuses only new jobs and schedules.</summary>
    public bool AreBefore01 => Version < 2;

    /// <summary>Whether the rules are those before 0.4.0. A lane then loses its order through clock steps, moves and
    /// bulk operations. A successor replaces its job after any attempt. A postponement renews no attempts, and a job
    /// loses all attempts with its meta. Closed hours count towards an alert. The sums of finished jobs stay in memory.
    /// Retention, retries and schedules do not follow a corrected clock.</summary>
    public bool AreBefore04 => Version < 3;

    /// <summary>Whether the rules are those before 0.5.0. A time from a clock that was far ahead can then delay the
    /// other jobs of its lane.</summary>
    public bool AreBefore05 => Version < 4;
}
