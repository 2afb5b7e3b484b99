using System.Text;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Offline;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>Real nodes find damage in files that no request reads, and erase what was removed.</summary>
public sealed class ScrubTests : IDisposable
{
    private const int Jobs = 60;
    private const long YearMs = 365 * TimeSpan.MillisecondsPerDay;
    private static readonly GroupId Group = GroupId.Of(new VNodeId(0));
    private readonly MachineCluster _cluster = new()
    {
        Log = new LogOptions
        {
            SegmentBytes = 1024 * 1024,
            SlotsMax = 16,
            RetainMs = 100,
            ReserveBytes = 256 * 1024,
            BatchBytesMax = 64 * 1024,
        },
        JobStore = new JobStoreOptions { SegmentKibMin = 16 },
    };

    [Theory]
    [InlineData("*.data.z")]
    [InlineData("*.head.z")]
    public void A_flipped_bit_that_no_request_reads_is_found(string files)
    {
        _cluster.Scrub = new ScrubOptions { PeriodMs = 300, StepBytes = 8_192 };
        StartAndFill();
        AwaitScrubs(1);
        Assert.Empty(_cluster[1].Loop.Stopped);

        var path = FilesOf(files).MaxBy(static path => new FileInfo(path).Length)!;
        RowDamage.Flip(path, new FileInfo(path).Length / 2);
        AwaitScrubs(2);

        Assert.Equal(Group, Assert.Single(_cluster[1].Loop.Stopped.Keys));
        Assert.Equal(1, _cluster[1].Loop.DamagedCount);
    }

    [Fact]
    public void A_damaged_log_is_written_again_and_costs_no_replica()
    {
        _cluster.Scrub = new ScrubOptions { PeriodMs = 300, StepBytes = 8_192 };
        StartAndFill();

        var firstBatch = LogFormat.BlockBytes + LogFormat.BatchHeaderBytes;
        RowDamage.Flip(Path.Combine(_cluster.LogOf(1), "00000.log"), firstBatch + 20);
        AwaitScrubs(2);
        _cluster.RunUntil(() => !_cluster[1].Core.Engine.Log.IsRenewing);
        _cluster.Stop(1);

        Assert.Equal(0, Verify().Status);
        Assert.Equal(0, _cluster.Start(1).Loop.DamagedCount);
        Assert.Equal(ErrorCode.None, _cluster.Get(0, "7").Code);
    }

    [Fact]
    public void The_entries_of_a_stopped_vnode_whose_log_is_damaged_are_not_erased()
    {
        _cluster.Checkpoints = new() { EntriesMax = 10_000_000, AgeMsMax = 10_000_000 };
        var log = _cluster.Start(1, forms: true).Core.Engine.Log;
        _cluster.PutRoute();
        var onlyCopy = Encoding.ASCII.GetBytes("q7Zk2Vw9Xr4Lm8Tb1Nc6Hy3Pd5Fg0JsA");
        var index = _cluster.Create(0, "a", delayMs: YearMs, metaBytes: 400).Version.Index;
        Request(JobRequestKind.Create, "b", onlyCopy);
        Assert.True(log.TryLocate(Group, index, out var place));
        _cluster.Stop(1);
        RowDamage.Flip(Path.Combine(_cluster.LogOf(1), $"{place.Slot:D5}.log"), place.Offset + 100);
        _cluster.Checkpoints = new() { AgeMsMax = 100 };
        _cluster.Scrub = new ScrubOptions { PeriodMs = 300, StepBytes = 8_192 };

        var node = _cluster.Start(1);
        AwaitScrubs(3);
        _cluster.RunUntil(() => !node.Core.Engine.Log.IsRenewing);

        Assert.Equal(Group, Assert.Single(node.Loop.Stopped.Keys));
        _cluster.Stop(1);
        Assert.NotEmpty(FilesWith(onlyCopy));
    }

    [Fact]
    public void A_restart_continues_the_pass_and_keeps_the_age_of_the_last_one()
    {
        StartAndFill();
        _cluster.Stop(1);
        _cluster.Scrub = new ScrubOptions { PeriodMs = 2_000, StepBytes = 4_096 };
        var progress = Path.Combine(_cluster.DataOf(1), "scrub");

        // Each life ends soon after its first step.
        var lives = 0;
        for (var isComplete = false; !isComplete && lives < 200; lives++)
        {
            var before = File.Exists(progress) ? File.GetLastWriteTimeUtc(progress) : default;
            var node = _cluster.Start(1);
            _cluster.RunUntil(() => File.Exists(progress) && File.GetLastWriteTimeUtc(progress) != before);
            isComplete = node.Loop.Passes.ScrubCount > 0;
            _cluster.Stop(1);
        }

        Assert.InRange(lives, 2, 199);
        var passes = _cluster.Start(1).Loop.Passes;
        Assert.True(passes.ErasureAgeMs - passes.Options.CopyLagMs > passes.ScrubAgeMs);
    }

    [Fact]
    public void The_golden_progress_is_read_and_a_time_in_the_future_counts_as_one_period_ago()
    {
        const string Begun = "00B08EF01B000000";
        const string Ended = "00C42C2DE9000000";
        const string Future = "0000000000000001";
        const string Scrub = "0100" + "02000000" + "0700000000000000" + "0900000000000000" + Begun + Begun + Ended;
        const string Erasure = "0000" + "FFFFFF7F" + "0000000000000000" + "0000000000000000" + Future + Future + Future;
        Directory.CreateDirectory(_cluster.DataOf(1));
        ScrubFile.Write(RealFileSystem.EndingTheProcess(), _cluster.DataOf(1), Convert.FromHexString(Scrub + Erasure));

        var passes = _cluster.Start(1, forms: true).Loop.Passes;

        var endedAt = _cluster.Time.GetUtcNow().AddMilliseconds(-passes.ScrubAgeMs);
        Assert.Equal(new DateTime(2001, 9, 26), endedAt.UtcDateTime.Date);
        Assert.Equal(15, TimeSpan.FromMilliseconds(passes.ErasureAgeMs - passes.Options.CopyLagMs).Days);
    }

    [Fact]
    public void The_meta_of_a_cancelled_job_leaves_every_file_of_an_idle_node()
    {
        StartAndFill();
        var secret = Encoding.ASCII.GetBytes("q7Zk2Vw9Xr4Lm8Tb1Nc6Hy3Pd5Fg0JsA");
        Request(JobRequestKind.Create, "secret", secret);
        Fill(firstJob: Jobs);

        // With large segments, the cancel causes no merge.
        _cluster.Stop(1);
        _cluster.JobStore = new JobStoreOptions();
        _cluster.Start(1);
        Request(JobRequestKind.Cancel, "secret", []);
        AwaitCheckpoint();
        _cluster.Stop(1);
        Assert.Equal([".log", ".z"], FilesWith(secret).Select(Path.GetExtension).Distinct().Order());

        _cluster.Scrub = new ScrubOptions { ErasureMs = 1_000 };
        var node = _cluster.Start(1);
        _cluster.RunUntil(() => node.Loop.Passes.ErasureCount > 0);
        _cluster.Stop(1);

        Assert.Empty(FilesWith(secret));
        Assert.Equal(0, Verify().Status);
        _cluster.Start(1);
        Assert.Equal(JobState.Cancelled, _cluster.Get(0, "secret").State);
        var machine = (JobStateMachine)_cluster[1].Core.Find(Group)!.Machine;
        Assert.Equal(2 * Jobs, machine.LiveCount);
        Assert.Equal(machine.ContentHash, machine.RecomputeContentHash());
    }

    [Fact]
    public void The_offline_check_names_a_damaged_store()
    {
        StartAndFill();
        _cluster.Stop(1);
        Assert.Equal((0, "checked the log and 4 job stores\nall is well\n"), Verify());

        var path = FilesOf("*.data.z").MaxBy(static path => new FileInfo(path).Length)!;
        RowDamage.Flip(path, 5_000);

        var finding = $"BAD page 1 of '{path}' is not what was written{Environment.NewLine}";
        Assert.Equal((1, finding + VerifyCommand.StoreRemedy), Verify());
    }

    public void Dispose() => _cluster.Dispose();

    private void StartAndFill()
    {
        _cluster.Start(1, forms: true);
        _cluster.PutRoute();
        Fill(firstJob: 0);
    }

    /// <summary>Stores more than a checkpoint rewrites, so that the rows reach a segment that stays.</summary>
    private void Fill(int firstJob)
    {
        var draws = new Random(firstJob);
        for (var job = firstJob; job < firstJob + Jobs; job++)
        {
            var meta = new byte[400];
            draws.NextBytes(meta);
            Request(JobRequestKind.Create, $"{job}", meta);
        }

        AwaitCheckpoint();
    }

    private void Request(JobRequestKind kind, string id, byte[] meta)
    {
        var request = new JobRequest
        {
            Kind = kind,
            Key = JobKey.Of("shop", "orders", id),
            RequestId = _cluster.NextRequestId(),
        };
        var create = request with { DelayMs = YearMs, Content = new() { Route = MachineCluster.Route, Meta = meta } };
        Assert.Equal(ErrorCode.None, _cluster.Call(0, kind == JobRequestKind.Create ? create : request).Code);
    }

    private void AwaitCheckpoint() => _cluster.RunUntil(() => MachineCluster.Groups.All(
        group => _cluster[1].Loop.CheckpointOf(group) == _cluster[1].Core.Find(group)!.Point.Index));

    private void AwaitScrubs(int count)
    {
        var passes = _cluster[1].Loop.Passes;
        var wanted = passes.ScrubCount + count;
        _cluster.RunUntil(() => passes.ScrubCount >= wanted);
    }

    private (int Status, string Report) Verify()
    {
        using var report = new StringWriter();
        return (VerifyCommand.Run(_cluster.LogOf(1), dataDirectory: null, report), report.ToString());
    }

    private string[] FilesOf(string pattern)
    {
        var store = Directory.GetDirectories(Path.Combine(_cluster.DataOf(1), "store"), $"{Group.Value}-*").Single();
        return Directory.GetFiles(store, pattern, SearchOption.AllDirectories);
    }

    /// <summary>Searches for each half, because the end of a page or a block may split the bytes.</summary>
    private List<string> FilesWith(byte[] bytes) =>
    [
        .. Directory.GetFiles(Path.GetDirectoryName(_cluster.DataOf(1))!, "*", SearchOption.AllDirectories)
            .Where(path => bytes.Chunk(bytes.Length / 2).Any(half => File.ReadAllBytes(path).IndexOf(half) >= 0)),
    ];
}
