using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>The state that a vnode keeps in memory, and in its meta row, does not grow with the retention.</summary>
public sealed class LongRetentionTests
{
    private const long MinuteMs = 60_000;
    private const long HourMs = 60 * MinuteMs;
    private const long DayMs = 24 * HourMs;
    private const long YearMs = 365 * DayMs;
    private static readonly FeatureLevel Released = new(4);
    private readonly AVnode _vnode = new();

    [Fact]
    public void The_meta_row_stays_small_however_many_minutes_and_hours_have_finished_jobs()
    {
        Finish(count: 4_000, everyMs: HourMs);

        _vnode.Restart();

        Assert.InRange(MetaRow(_vnode.Store).Length, 1, 16 * 1024);
        Assert.Equal(4_000, _vnode.Machine.FinishedCount);
    }

    [Fact]
    public void Below_the_level_a_checkpoint_has_no_row_that_an_older_node_would_overlook()
    {
        _vnode.Level = Released;
        Finish(count: 1_000, everyMs: MinuteMs);
        MoveFloors();

        _vnode.Restart();

        Assert.Empty(RowsOfSums());
        Assert.False(_vnode.Store.TryGet(FinishedJobs.StateKey, out _));
        Assert.Equal(1_000, _vnode.Machine.VNode.Jobs.Finished.RecentCount);
        Assert.Equal(default, _vnode.Machine.VNode.Jobs.Finished.Clock);
    }

    [Fact]
    public void The_minutes_of_an_older_version_move_to_rows_once_the_level_has_risen()
    {
        _vnode.Level = Released;
        Finish(count: 2_000, everyMs: MinuteMs);
        _vnode.Restart();
        _vnode.Level = FeatureLevel.Newest;

        MoveFloors();

        Assert.Equal(0, _vnode.Machine.VNode.Jobs.Finished.RecentCount);
        Assert.InRange(RowsOfSums().Count, 2_000 / 64, (2_000 / 64) + 2);
        Assert.Equal(2_000, _vnode.Machine.FinishedCount);
    }

    [Fact]
    public void A_meta_row_with_more_than_a_million_minutes_is_read()
    {
        const int Minutes = 1_000_001;
        var done = _vnode.Machine.VNode.Jobs.Finished.Done;
        for (var minute = 0; minute < Minutes; minute++)
        {
            done.Add(_vnode.Now + (minute * MinuteMs), new FinishedSum(1, 100, (UInt128)minute));
        }

        _vnode.Restart();

        Assert.Equal(Minutes, _vnode.Machine.FinishedCount);
        Assert.Equal(100L * Minutes, _vnode.Machine.RowBytes);
    }

    [Fact]
    public void Replicas_agree_wherever_they_keep_their_sums()
    {
        var draws = new SplitMix64(1);
        MoveFloors();
        for (var round = 0; round < 60; round++)
        {
            var commands = new List<JobCommand>();
            for (var i = 0; i < 50; i++)
            {
                commands.AddRange(Cancelled($"job-{draws.Below(1_500)}", DayMs + (draws.Below(2_000) * MinuteMs)));
            }

            _vnode.ApplyAll([.. commands]);
            _vnode.Now += round == 44 ? 3 * DayMs : 10 * MinuteMs;
            MoveFloors();
            _vnode.Purge();
        }

        var hashes = HashesOfReplay(recentMinutesMax: int.MaxValue);
        Assert.Equal(hashes, HashesOfReplay(recentMinutesMax: 0));
        Assert.Equal(hashes, HashesOfReplay(recentMinutesMax: 300));
        Assert.Equal(hashes[^1], _vnode.Machine.ContentHash);
    }

    [Fact]
    public void A_minute_whose_jobs_are_gone_again_does_not_stop_a_floor()
    {
        MoveFloors();
        Finish(count: 300, everyMs: MinuteMs, retentionMs: DayMs);
        _vnode.Now += YearMs;
        for (var entry = 0; entry < 12; entry++)
        {
            MoveFloors(retentionMs: 2 * YearMs);
            _vnode.Now += 10 * MinuteMs;
        }

        _vnode.ApplyAll([.. Enumerable.Range(0, 50).Select(static i => $"job-{i}").Select(id => _vnode.UpsertOf(id))]);
        MoveFloors();

        Assert.NotEmpty(RowsOfSums());
        Assert.Equal(0, _vnode.Machine.FinishedCount);
    }

    [Fact]
    public void The_rows_of_sums_go_with_their_jobs()
    {
        Finish(count: 200, everyMs: MinuteMs);
        MoveFloors(retentionMs: _vnode.Now.Value);
        Assert.NotEmpty(RowsOfSums());
        _vnode.Now += 2 * YearMs;

        MoveFloors();
        _vnode.Purge();

        Assert.Empty(RowsOfSums());
        Assert.Equal(0, _vnode.Machine.RowBytes);
        Assert.Equal(default, _vnode.Machine.UseOf("shop"u8));
    }

    [Fact]
    public void The_bytes_of_a_database_count_for_less_than_one_percent_beyond_a_long_retention()
    {
        const int RetainedHours = 8_760;
        var bytes = new HourlyBytes();
        var counted = 0L;
        for (var hour = 0; hour < 3 * RetainedHours; hour++)
        {
            bytes.Add(new UnixMs((hour + RetainedHours) * HourMs), 1);
            counted += 1 - bytes.DropBelow(new UnixMs((hour + 1) * HourMs));

            var readable = Math.Min(hour + 1, RetainedHours);
            Assert.InRange(counted, readable, readable + (RetainedHours / 100));
        }

        var writer = new ByteWriter();
        bytes.Write(writer);
        Assert.InRange(new ByteReader(writer.Written).VarInt(), 1, HourlyBytes.EntriesMax);
    }

    [Fact]
    public void A_removed_job_takes_its_bytes_from_the_hour_that_has_absorbed_them()
    {
        var bytes = new HourlyBytes();
        for (var hour = 0; hour < 1_000; hour++)
        {
            bytes.Add(new UnixMs(hour * HourMs), 7);
        }

        for (var hour = 0; hour < 1_000; hour++)
        {
            bytes.Add(new UnixMs(hour * HourMs), -7);
        }

        Assert.All(Enumerable.Range(1, 1_000), hour => Assert.Equal(0, bytes.DropBelow(new UnixMs(hour * HourMs))));
        Assert.True(bytes.IsEmpty);
    }

    [Fact]
    public void The_rows_of_sums_have_golden_bytes()
    {
        var vnode = new AVnode(new JobOptions { RecentMinutesMax = 0 }) { Now = new UnixMs(10 * MinuteMs) };
        vnode.Create("a");
        vnode.Ask(JobCommandKind.Cancel, "a");
        vnode.AdvanceFinishedFloor(vnode.Now - MinuteMs, vnode.Now - (2 * MinuteMs));
        vnode.Restart();

        Assert.True(vnode.Store.TryGet(Convert.FromHexString("0D648000000000000000"), out var sum));
        Assert.True(vnode.Store.TryGet([0x00, 0x66], out var state));
        Assert.Equal("0114" + "02A402D29268FF1F72B3056A42119108C4DE3D", Convert.ToHexString(sum.Span));
        Assert.Equal(
            "01" + "809F49809F4900" + "3E02A402D29268FF1F72B3056A42119108C4DE3D" + new string('0', 38),
            Convert.ToHexString(state.Span));
    }

    private static byte[] MetaRow(MemoryRowStore store) =>
        store.TryGet(RowKeys.Meta, out var meta) ? meta.ToArray() : [];

    private List<UInt128> HashesOfReplay(int recentMinutesMax)
    {
        var replica = JobStateMachine.Load(new MemoryRowStore(), new() { RecentMinutesMax = recentMinutesMax });
        return _vnode.Log.ConvertAll(payload =>
        {
            replica.Apply(replica.Applied + 1, new Term(1), EntryKind.Commands, payload, new ApplyOutput());
            return replica.ContentHash;
        });
    }

    private List<StoredRow> RowsOfSums()
    {
        var rows = new List<StoredRow>();
        _vnode.Store.Scan([RowSpace.Sums], [RowSpace.Sums + 1], int.MaxValue, rows);
        return rows.FindAll(static row => !row.IsDeleted);
    }

    private void Finish(int count, long everyMs, long retentionMs = YearMs)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(100))
        {
            var commands = new List<JobCommand>();
            foreach (var number in numbers)
            {
                _vnode.Now += everyMs;
                commands.AddRange(Cancelled($"job-{number}", retentionMs));
            }

            _vnode.ApplyAll([.. commands]);
        }
    }

    private JobCommand[] Cancelled(string id, long retentionMs) =>
    [
        _vnode.UpsertOf(id, DayMs),
        _vnode.AskOf(JobCommandKind.Cancel, id) with { Terms = new DatabaseTerms(retentionMs - DayMs, 0) },
    ];

    private void MoveFloors(long retentionMs = DayMs) =>
        _vnode.AdvanceFinishedFloor(_vnode.Now - retentionMs, _vnode.Now - retentionMs);
}
