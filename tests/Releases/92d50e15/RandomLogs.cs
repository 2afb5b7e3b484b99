using TimeMachine.Core.Primitives;

namespace TimeMachine.Releases;

/// <summary>Writes logs of random commands. record_logs.py compiles it against the Core of this release, which can
/// write the entries of each feature level up to its own.</summary>
internal static class RandomLogs
{
    private const int SystemLogCount = 6;

    /// <param name="args">The file, the highest feature level, and the seeds of the vnodes' logs.</param>
    public static void Main(string[] args)
    {
        var level = new FeatureLevel(ushort.Parse(args[1]));
        var ofVNodes = args[2..].Select(seed => new RandomVNodeLog(new Dice(int.Parse(seed)), level).Write());
        var ofSystem = Enumerable.Range(1, SystemLogCount)
            .Select(seed => new RandomSystemLog(new Dice(seed), level).Write());
        RecordedLog.WriteAll(args[0], [.. ofVNodes, .. ofSystem]);
    }
}
