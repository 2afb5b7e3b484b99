namespace TimeMachine.Cli.Work;

/// <summary>Turns an exit status other than 0 into the result of a job.</summary>
/// <param name="PostponeOn">The status that postpones the job; null for none.</param>
/// <param name="PostponeFor">The delay of a postponement.</param>
/// <param name="DeclineOn">The status that declines the job; null for none.</param>
internal sealed record StatusMeanings(int? PostponeOn, TimeSpan PostponeFor, int? DeclineOn)
{
    /// <summary>EX_DATAERR of sysexits.h.</summary>
    private const int NeverStatus = 65;

    /// <exception cref="ExitStatusException">The status fails the attempt.</exception>
    public JobOutcome ResultOf(ExitStatusException end)
    {
        var result = end.Status switch
        {
            var status when status == PostponeOn => JobOutcome.Postpone(PostponeFor),
            var status when status == DeclineOn => JobOutcome.Decline,
            NeverStatus => JobOutcome.Never,
            _ => throw end,
        };
        return result.Because(end.Message);
    }
}
