using TimeMachine.BenchmarkSilo;

namespace TimeMachine.Benchmarks.Deadlines;

/// <summary>Grains with evenly spaced numbers, whose deadlines follow each other at the benchmark's pace.</summary>
internal sealed record Series(long First, int Count, long FirstDueMs)
{
    public int Step { get; init; } = 1;

    public int GapMs { get; init; } = Pace.GapMs;

    public long EndMs => FirstDueMs + ((long)Count * GapMs);

    /// <summary>Returns one of several interleaved parts.</summary>
    public Series PartAt(int index, int partCount) =>
        new(First + (index * Step), (Count - index + partCount - 1) / partCount, FirstDueMs + (index * GapMs))
        {
            Step = Step * partCount,
            GapMs = GapMs * partCount,
        };
}
