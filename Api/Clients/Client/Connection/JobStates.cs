namespace TimeMachine.Client;

internal static class JobStates
{
    public static bool IsUnfinished(this JobState state) =>
        state is JobState.Scheduled or JobState.Running or JobState.Retrying;

    public static string RestName(this JobState state) => state switch
    {
        JobState.Running => "claimed",
        JobState.Succeeded => "delivered",
        _ => state.ToString().ToLowerInvariant(),
    };
}
