namespace TimeMachine.Releases;

/// <summary>Writes logs of random commands. record_logs.py compiles it against today's Core.</summary>
internal static class RandomLogs
{
    private const int SystemLogCount = 8;

    /// <param name="args">The file, and the seeds of the vnodes' logs.</param>
    public static void Main(string[] args)
    {
        var ofVNodes = args[1..].Select(static seed => new RandomVNodeLog(new Dice(int.Parse(seed))).Write());
        var ofSystem = Enumerable.Range(1, SystemLogCount)
            .Select(static seed => new RandomSystemLog(new Dice(seed)).Write(hasManyKeys: seed % 4 == 0));
        List<RecordedLog> logs = [.. ofVNodes, .. ofSystem];
        RecordedLog.WriteAll(args[0], logs.ConvertAll(static log => log with { Entries = [.. log.Replay()] }));
    }
}
