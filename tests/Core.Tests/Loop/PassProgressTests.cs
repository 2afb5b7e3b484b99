using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Recovery;

namespace TimeMachine.Core.Tests.Loop;

public sealed class PassProgressTests
{
    /// <summary>The note of the log's epoch waits in the same queue.</summary>
    [Fact]
    public void Saves_of_a_scrub_do_not_pile_up_behind_a_slow_disk()
    {
        var cluster = new LoopCluster();
        var process = cluster.Running[1];
        var disk = new ScrubDisk(process.Disk);
        var ports = new LoopPorts
        {
            Clock = process,
            Disk = process.Disk,
            Rows = process.Disk.Rows,
            Background = process,
            Outlets = process,
            Scrub = disk,
        };
        var options = new NodeOptions { Scrub = new ScrubOptions { PeriodMs = 20_000, StepBytes = 512 } };
        var passes = new DiskPasses(process.Loop, ports, options);

        process.HeldKind = BackgroundKind.Notes;
        Run(8_000);
        Assert.Equal(1, process.HeldCount);

        process.ReleaseHeld();
        Run(4_000);
        Assert.InRange(disk.SaveCount, 2, 6);

        void Run(int ms)
        {
            for (var elapsedMs = 0; elapsedMs < ms; elapsedMs += 50)
            {
                passes.Advance(cluster.Now);
                cluster.Run(50);
            }
        }
    }

    private sealed class ScrubDisk(MemoryNodeDisk disk) : IScrubDisk
    {
        public int SaveCount { get; private set; }

        public byte[]? ReadProgress() => null;

        public void WriteProgress(byte[] progress) => SaveCount++;

        public bool TryReadLog(in LogLocation location, Span<byte> into) => disk.TryRead(location, into);

        public void WipeSlot(int slot) => throw new NotSupportedException("No erasure is due.");
    }
}
