namespace TimeMachine.Client;

internal static class JobStates
{
    public static bool IsUnfinished(this JobState state) =>
        state is JobState.Scheduled or JobState.Claimed or JobState.Retrying;
}
