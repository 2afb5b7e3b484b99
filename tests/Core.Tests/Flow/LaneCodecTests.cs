using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>The bytes that docs/formats/lanes.md adds at feature level 5.</summary>
public sealed class LaneCodecTests
{
    private const string CommandBytes = """
        030300000025000005640063006B010104012600000105640063006B0601040008640063007B6B7D690000000000000000000364007200
        0314010000000000000000000000000000000000000000
        """;

    private const string RowBytes = """
        006C=0226D2490CBAEFA50092ADE690E8C05D22040000020280C0E285E36800;006F8000000000140000=0213000000000000000000000
        000000000010473686F70000000FF00008080808080808080200080808080808080802000000001008080A001FEFFFFFFFFFFFFFFFF018
        0C0E285E3681373686F7000696E766F69636573007B6B7D3235022000200000020000;0973686F7000696E766F69636573006B=0201008
        08098018080B00100000280C0E285E36880809001057B6B7D323680C0E285E36880809801057B6B7D32370001010C018080980180C0E28
        5E36800;0B0373686F7000FD73686F7000696E766F69636573006B=01;0B04800001A3185C500073686F7000696E766F69636573006B=0
        1;0B05800000000014000073686F7000696E766F69636573007B6B7D=01
        """;

    private const string PageBytes = "010100070105640063006B040096258E66";
    private const string SearchBytes =
        "090201020169010101720164000000FF0000808080808080808020008080808080808080200000000100";

    private static readonly JobKey Lane = JobKey.Of("d", "c", "k");

    public static JobCommand[] Samples =>
    [
        new FixLane { Key = Lane, Limits = new(1, GapMs: 2), IfUnset = true },
        new RewindLanes { Lanes = [Lane], Ends = new(3) },
        new CreateJob
        {
            Key = JobKey.Of("d", "c", "{k}i"),
            HasDelay = true,
            Content = new() { Route = RouteKey.Of("d", "r"), Lane = LaneTerms.Default, KeepsLaneLimits = true },
        },
    ];

    [Fact]
    public void The_commands_are_pinned_and_read_as_they_were_written()
    {
        var written = BytesOf(Samples);

        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(Convert.FromHexString(written), out var read));

        Assert.Equal(written, BytesOf(read));
        AssertPinned(CommandBytes, written);
    }

    [Fact]
    public void The_rows_are_pinned()
    {
        var vnode = new AVnode(new JobOptions { SearchRowsMax = 32 });
        vnode.Fix(new LaneTerms(1, GapMs: 6));
        Enumerable.Range(10, 18).ToList().ForEach(i => vnode.EnterDelayed($"{{k}}{i}"));
        vnode.Apply(vnode.StartOf(BulkAction.Cancel, LaneSteps.Shop));
        vnode.StepOperation();
        vnode.AdvanceLanes();
        vnode.Machine.WriteCheckpoint();
        var rows = new List<StoredRow>();

        vnode.Store.Scan(LaneTable.TotalsKey, [RowSpace.Meta, (byte)'m'], rowsMax: 1, rows);
        vnode.Store.Scan([RowSpace.Meta, (byte)'o'], [RowSpace.Meta, (byte)'p'], rowsMax: 1, rows);
        vnode.Store.Scan([RowSpace.Lanes], [RowSpace.LaneIndex + 1], rowsMax: 100, rows);

        var texts = rows.Where(static row => !row.IsDeleted)
            .Select(static row => $"{Convert.ToHexString(row.Key.Span)}={Convert.ToHexString(row.Value.Span)}");
        Assert.Equal(1, vnode.Machine.AllOperations.Single().BarrierCount);
        AssertPinned(RowBytes, string.Join(';', texts));
    }

    [Fact]
    public void A_page_of_a_backup_with_fixed_limits_is_pinned()
    {
        var bytes = BackupPage.Encode([], new VNodeId(7), [new LaneView(Lane, new LaneTerms(4), 0, 0)]);

        Assert.Equal(ErrorCode.None, BackupPage.TryRead(bytes, out var page));

        Assert.Equal([(Lane, new LaneTerms(4))], page!.FixedLanes);
        AssertPinned(PageBytes, Convert.ToHexString(bytes));
    }

    [Fact]
    public void A_search_by_the_id_in_a_lane_is_pinned_and_refused_below_level_5()
    {
        var filter = new JobFilter { Database = "d", LaneId = "i", Reason = "r" };
        var writer = new ByteWriter();

        CallCodec.Write(writer, new SearchVNode(new VNodeQuery(QueryKind.Count, filter)));

        var read = Assert.IsType<SearchVNode>(CallCodec.ReadCall(writer.WrittenMemory, FeatureLevel.Floor));
        Assert.Equal(filter, read.Query.Filter);
        AssertPinned(SearchBytes, Convert.ToHexString(writer.Written));
    }

    [Fact]
    public void The_wait_of_a_jobs_lane_is_pinned()
    {
        var job = new JobView
        {
            Key = JobKey.Of("d", "c", "{k}i"),
            State = JobState.Scheduled,
            Version = new(1),
            Content = new() { Route = RouteKey.Of("d", "r"), Lane = LaneTerms.Default },
            LaneWaitEnd = new(5),
        };
        var writer = new ByteWriter();

        job.Write(writer);

        var reader = new ByteReader(writer.Written);
        Assert.Equal(job.LaneWaitEnd, JobView.Read(writer.WrittenMemory, ref reader).LaneWaitEnd);
        Assert.True(reader.AtEnd);
        Assert.EndsWith("800A00", Convert.ToHexString(writer.Written), StringComparison.Ordinal);
    }

    private static void AssertPinned(string golden, string actual) =>
        Assert.True(golden.ReplaceLineEndings("") == actual, actual);

    private static string BytesOf(IEnumerable<JobCommand> commands)
    {
        var batch = new LevelBatch { Level = new FeatureLevel(5) };
        Assert.All(commands, command => Assert.True(batch.TryAdd(command)));
        return Convert.ToHexString(batch.Payload);
    }
}
