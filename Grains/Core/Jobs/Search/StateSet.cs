namespace TimeMachine.Core.Jobs.Search;

/// <summary>A set of job states. The bit of a state is its number minus one.</summary>
public readonly record struct StateSet(byte Bits)
{
    /// <summary>The number of states.</summary>
    public const int StateCount = (int)JobState.Expired;

    public static StateSet All { get; } = new(byte.MaxValue);

    public static StateSet Unfinished { get; } = Of(JobState.Scheduled, JobState.Claimed, JobState.Retrying);

    public static StateSet Finished { get; } = new((byte)~Unfinished.Bits);

    /// <summary>The states in which a job has a <see cref="FailureReason"/>.</summary>
    public static StateSet Failed { get; } = Of(JobState.Dead, JobState.Unknown);

    public bool IsEmpty => Bits == 0;

    public static StateSet Of(params ReadOnlySpan<JobState> states)
    {
        var bits = 0;
        foreach (var state in states)
        {
            bits |= 1 << ((int)state - 1);
        }

        return new StateSet((byte)bits);
    }

    public bool Contains(JobState state) => (Bits & (1 << ((int)state - 1))) != 0;

    public StateSet Intersect(StateSet other) => new((byte)(Bits & other.Bits));

    public StateSet With(JobState state) => new((byte)(Bits | Of(state).Bits));

    /// <summary>Returns the states in the order of their numbers.</summary>
    public List<JobState> ToList()
    {
        var states = new List<JobState>();
        for (var state = JobState.Scheduled; state <= JobState.Expired; state++)
        {
            if (Contains(state))
            {
                states.Add(state);
            }
        }

        return states;
    }
}
