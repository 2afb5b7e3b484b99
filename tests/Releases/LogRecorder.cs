namespace TimeMachine.Releases;

/// <summary>Applies logs with the Core of a release, against which record_logs.py compiles it.</summary>
internal static class LogRecorder
{
    /// <param name="args">The file with the logs, to which the results are added.</param>
    public static void Main(string[] args)
    {
        var logs = RecordedLog.ReadAll(args[0]);
        RecordedLog.WriteAll(args[0], logs.ConvertAll(static log => log with { Entries = [.. log.Replay()] }));
    }
}
