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

    private const string GoldenQuery =
        "0108016401630169036400720708613D3100623D320002780080808080808080802006056400630069016E040A0101000000"
        + "00000000000000000000000004016401630169036400720708613D3100623D32000278008080808080808080200406020204"
        + "0100";

    private const string GoldenResult =
        "01060564006300690202040167010564006300690502000000036400722008613D3100623D32000000000000000204000001"
        + "0167010601010100000000000000000000000000000004016401630169036400720708613D3100623D320002780080808080"
        + "808080802004060202040100020406056400630069000000060000";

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

    private static readonly OperationSpec Spec =
        new() { Id = 1, Action = BulkAction.Move, Filter = Filter, ByMs = 2, Limit = 3, Quotas = [1, 2] };

    private static readonly JobContent Content = new() { Route = Filter.Route, Tags = Tags };

    private static readonly VNodeQuery Query = new(QueryKind.StopOperation, Filter)
    { After = Position, AfterName = "n", Limit = 4, StepMs = 5, Operation = Spec };

    private static readonly QueryResult Result = new()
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
    public void The_bytes_of_commands_queries_and_results_are_pinned()
    {
        byte[][] written = [Encode(Samples), Encode(Query.Write), Encode(Result.Write)];

        var actual = string.Join(' ', written.Select(Convert.ToHexString));
        Assert.True(actual == $"{GoldenBatch} {GoldenQuery} {GoldenResult}", actual);
        Assert.Equal(written[1], Encode(VNodeQuery.Read(written[1])!.Write));
        Assert.Equal(written[2], Encode(QueryResult.Read(written[2])!.Write));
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
            var bytes = Encode((Query with { Kind = (QueryKind)(1 + (i % 6)), Operation = null }).Write);
            var result = Encode(Result.Write);
            (bytes[draws.Below(bytes.Length)], result[draws.Below(result.Length)]) = ((byte)draws.Next(), (byte)i);

            _ = QueryResult.Read(result);
            var query = VNodeQuery.Read(bytes);
            answeredCount += query is not null && vnode.Machine.Query(query).Last() is not null ? 1 : 0;
        }

        Assert.InRange(answeredCount, 100, 5_900);
    }

    private static byte[] Encode(JobCommand[] commands)
    {
        var batch = new CommandBatch { Level = FeatureLevel.Search };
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
