namespace TimeMachine.Core.Node;

/// <summary>Decides from a job's lapses in a row whether it is the one that ends its workers.</summary>
/// <remarks>A crash hits all jobs of a process, so it is no failure of any one. After two, a job is suspect, and a
/// process runs one such job at a time. After three, a worker runs it alone. The fourth is then its own. The route's
/// attempts play no part: with few, harmless jobs would die, and with many, the application would stay down.</remarks>
internal static class Suspects
{
    private const int LapsesMin = 2;
    private const int LapsesMax = 4;

    /// <summary>A long job that resumes from its progress may outlive many processes. The history of a job must be
    /// long enough to show this many lapses.</summary>
    private const int LapsesMaxWithProgress = 10;

    public static bool Include(int lapseCount) => lapseCount >= LapsesMin;

    /// <param name="lapseCount">The lapses in a row, including the present one.</param>
    /// <param name="hasAdvanced">Whether the lapsed attempt has stored new progress.</param>
    public static bool IsGuilty(int lapseCount, bool hasAdvanced) =>
        lapseCount >= (hasAdvanced ? LapsesMaxWithProgress : LapsesMax);
}
