using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Search;

public sealed class SearchCodecTests
{
    private const string GoldenBatch =
        "010300000018000000001900000100000000000000000000000000000004016401630169036400720708613D3100623D3200"
        + "0278008080808080808080200406020204010004001A0000848008000605640063006904000000000000000A010564006300"
        + "691201";

    private const string FilterEnd = "00FF0000808080808080808020008080808080808080200000000100";

    private static readonly JobKey Key = JobKey.Of("d", "c", "i");
    private static readonly JobTags Tags = JobTags.Of([new("b", "2"), new("a", "1")]);
    private static readonly JobPosition Position = new(3, Key);

    private static readonly JobFilter Filter = new()
    {
        Database = "d",
        Collection = "c",
        IdPrefix = "i",
        Route = RouteKey.Of("d", "r"),
        States = StateSet.Unfinished,
        Tags = Tags,
        Due = new TimeWindow(new(1), new(60)),
    };

    internal static readonly OperationSpec Spec =
        new() { Id = 1, Action = BulkAction.Move, Filter = Filter, ByMs = 2, Limit = 3, Quotas = [1, 2] };

    private static readonly JobContent Content = new() { Route = Filter.Route, Tags = Tags };

    internal static readonly VNodeQuery Query = new(QueryKind.Jobs, Filter)
    { After = Position, AfterName = "n", Limit = 4, StepMs = 5 };

    internal static readonly QueryResult Result = new()
    {
        Jobs = [new() { Key = Key, State = JobState.Dead, Version = new(1), EndedAt = new(2), Content = Content }],
        Reached = Position,
        Counts = [1, 2],
        Groups = [new CountedGroup("g", [3])],
        GroupsReached = "g",
        Operations = [new OperationRow { Spec = Spec, Start = new(1), Quota = 2, Cursor = Position, MarkCount = 3 }],
    };

    internal static JobCommand[] Samples =>
    [
        new BuildIndex(),
        new PutOperation { Spec = Spec, Quota = 2 },
        new AdvanceOperation
        {
            Operation = CommandNumber.At(new LogIndex(1), 2),
            Cursor = Position,
            Items = [new OperationItem(Key, new UnixMs(9), MayWake: true)],
            Salt = 4,
            RouteRevision = new(5),
        },
    ];

    [Fact]
    public void The_bytes_of_commands_are_pinned() => Assert.Equal(GoldenBatch, Convert.ToHexString(Encode(Samples)));

    [Theory]
    [InlineData(false, "09070101017201640000" + FilterEnd)]
    [InlineData(true, "0907010101720001640000" + FilterEnd)]
    public void The_bytes_of_a_count_by_reason_are_pinned(bool isReplayable, string golden)
    {
        var filter = new JobFilter { Database = "d", Reason = "r", IsReplayableOnly = isReplayable };
        var search = new SearchVNode(new VNodeQuery(QueryKind.Reasons, filter));

        var bytes = Encode(writer => CallCodec.Write(writer, search));

        Assert.Equal(golden, Convert.ToHexString(bytes));
        Assert.Equal(search, CallCodec.ReadCall(bytes, FeatureLevel.Floor));
    }

    [Fact]
    public void The_bytes_of_a_starter_are_pinned()
    {
        var start = new ChangeOperation(Spec with { StartedBy = "ops" });

        var bytes = Encode(writer => CallCodec.Write(writer, start));

        Assert.Equal(0x84, bytes[17]);
        Assert.EndsWith("036F70730000", Convert.ToHexString(bytes), StringComparison.Ordinal);
        var read = Assert.IsType<ChangeOperation>(CallCodec.ReadCall(bytes, FeatureLevel.Floor));
        Assert.Equal((BulkAction.Move, "ops"), (read.Spec.Action, read.Spec.StartedBy));
    }

    [Fact]
    public void Changed_commands_are_refused_or_applied_without_a_crash()
    {
        var (draws, changedCount) = (new SplitMix64(1), 0L);
        for (var i = 0; i < 3_000; i++)
        {
            var bytes = Encode(Samples);
            bytes[draws.Below(bytes.Length)] = (byte)draws.Next();
            if (CommandBatch.TryDecode(bytes.AsSpan(), out var commands) == ErrorCode.None)
            {
                var vnode = new AVnode();
                vnode.ApplyAll([new CreateJob { Key = Key, TriggerTime = new(9), Content = Content }, .. commands]);
                changedCount += vnode.Output.Covered.Count;
            }
        }

        Assert.InRange(changedCount, 100, 2_900);
    }

    [Fact]
    public void Changed_queries_are_refused_or_answered_without_a_crash()
    {
        var (draws, vnode, answeredCount) = (new SplitMix64(1), new AVnode(), 0);
        vnode.Apply(new CreateJob { Key = Key, TriggerTime = new(9), Content = Content });
        for (var i = 0; i < 6_000; i++)
        {
            var filter = i % 2 == 0 ? Filter : Filter with { Reason = "r" };
            var search = new SearchVNode(Query with { Kind = (QueryKind)(1 + (i % 7)), Filter = filter });
            var bytes = Encode(writer => CallCodec.Write(writer, search));
            bytes[draws.Below(bytes.Length)] = (byte)draws.Next();

            var read = CallCodec.ReadCall(bytes, FeatureLevel.Newest) as LongRead;
            answeredCount += read?.Read(vnode.Machine).Last() is null ? 0 : 1;
        }

        Assert.InRange(answeredCount, 100, 5_900);
    }

    private static byte[] Encode(JobCommand[] commands)
    {
        var batch = new LevelBatch { Level = new FeatureLevel(1) };
        Assert.All(commands, command => Assert.True(batch.TryAdd(command)));
        return batch.Payload.ToArray();
    }

    private static byte[] Encode(Action<ByteWriter> write)
    {
        var writer = new ByteWriter();
        write(writer);
        return writer.Written.ToArray();
    }
}
