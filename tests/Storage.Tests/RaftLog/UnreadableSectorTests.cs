using TimeMachine.Core.Log;
using TimeMachine.Simulation.Files;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.Storage.RaftLog;
using TimeMachine.StorageFaults.Files;

namespace TimeMachine.Storage.Tests.RaftLog;

/// <summary>A sector that cannot be read proves no damage: the next read may succeed.</summary>
public sealed class UnreadableSectorTests
{
    private const string LogPath = "/data/raft";
    private const string Slot = "00000.log";
    private const int SectorBytes = 4_096;
    private const int SegmentBytes = 256 * 1024;
    private readonly FaultyFileSystem _disk = new(new SimFileSystem());

    [Theory]
    [InlineData(0)]
    [InlineData(100_000)]
    [InlineData(SegmentBytes - 1)]
    public void Recovery_gets_the_other_sectors_and_the_place_of_the_bad_one(int offset)
    {
        using var directory = ASlotOfOnes();
        _disk.BreakSector(Slot, offset);

        using var images = directory.ReadImages();

        var image = Assert.Single(images.All).Bytes;
        var sector = offset / SectorBytes * SectorBytes;
        Assert.Equal([(sector, SectorBytes)], images.All[0].BadSectors);
        Assert.Equal(SegmentBytes, image.Length);
        Assert.Equal(-1, image.Span.Slice(sector, SectorBytes).IndexOfAnyExcept((byte)0));
        Assert.Equal(-1, image.Span[..sector].IndexOfAnyExcept((byte)1));
        Assert.Equal(-1, image.Span[(sector + SectorBytes)..].IndexOfAnyExcept((byte)1));
    }

    [Fact]
    public void A_record_in_the_sector_fails_with_the_error()
    {
        using var directory = ASlotOfOnes();
        _disk.BreakSector(Slot, 8_192);

        Assert.Throws<IOException>(() => directory.TryRead(LocationOf(8_000), new byte[400]));
        Assert.True(directory.TryRead(LocationOf(4_000), new byte[400]));
    }

    [Fact]
    public void An_identity_in_the_sector_is_not_called_missing()
    {
        IdentityFile.Write(_disk, "/data/node", new(5, IsFormed: true));
        _disk.BreakSector("identity", 0);

        Assert.Null(IdentityFile.Read(_disk, "/data/node", out var exists));
        Assert.True(exists);
    }

    [Fact]
    public void Rows_whose_generation_is_in_the_sector_open_if_there_is_only_one()
    {
        using (ReplicaStore.Open(_disk, "/data/store/1-5", new JobStoreOptions()))
        {
        }

        using (var file = _disk.Open("/data/store/1-5/current", FileOpening.Create))
        {
            file.Write(0, new byte[9]);
        }

        _disk.BreakSector("current", 0);

        using var store = ReplicaStore.Open(_disk, "/data/store/1-5", new JobStoreOptions());

        Assert.Equal(0, store.Rows.SegmentCount);
    }

    private LogDirectory ASlotOfOnes()
    {
        var directory = LogDirectory.Open(_disk, LogPath, SegmentBytes);
        Assert.True(directory.TryPrepare(0));
        using var file = _disk.Open($"{LogPath}/{Slot}", FileOpening.ReadWrite);
        file.Write(0, Enumerable.Repeat((byte)1, SegmentBytes).ToArray());
        return directory;
    }

    private static LogLocation LocationOf(int offset) => new(new GroupId(1), new LogIndex(1), 1, 0, offset, 400);
}
