namespace TimeMachine.Grains.Tests.Hosting;

public sealed class SlowSyncsTests
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(6, true)]
    public void A_sync_counts_if_it_ends_more_than_5_ms_after_its_batch_was_ready(int stepMs, bool isSlow)
    {
        using var cluster = new MachineCluster { Time = new SteppingTime(stepMs) };
        var node = cluster.Start(1, forms: true);

        cluster.RunUntil(() => node.Loop.Identity.IsFormed);

        var slow = node.Machine.SlowSyncs;
        Assert.Equal(isSlow, slow.Count > 0);
        Assert.InRange(slow.Ms, slow.Count * stepMs, isSlow ? long.MaxValue : 0);
    }

    /// <summary>Each reading of the monotonic clock advances it by a step.</summary>
    private sealed class SteppingTime(int stepMs) : TimeProvider
    {
        private long _nowMs;

        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => Interlocked.Add(ref _nowMs, stepMs);

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddYears(57);
    }
}
