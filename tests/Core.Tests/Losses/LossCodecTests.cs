using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Losses;

public sealed class LossCodecTests
{
    private static readonly JobKey Key = JobKey.Of("d", "c", "i");
    private static readonly FillSource Source = new(new UnixMs(1), "d");

    internal static FillLoss Sample => new()
    {
        Time = new UnixMs(2),
        Key = Key,
        Source = Source,
        Part = FillPart.Schedule,
        Rows = new byte[] { 7 },
        NumbersFrom = new LogIndex(3),
        RouteRevision = new CommandNumber(4),
    };

    internal static LossList List =>
        LossList.Empty.With(new UnixMs(2), [KeyRange.Of(RowSpace.Jobs, Key)]).ClosedTo(Source);

    [Fact]
    public void The_bytes_of_the_commands_are_pinned()
    {
        var batch = new CommandBatch();
        batch.TryAdd(Sample);
        var system = SystemCommandCodec.Encode(new FillCatalog { Source = Source, IsEnd = true });

        Assert.Equal("0401000000290004056400630069020164020107000608", Convert.ToHexString(batch.Payload));
        Assert.EndsWith("1300000000000000000000000000000000" + "00020164000001", Convert.ToHexString(system));
    }

    [Fact]
    public void The_bytes_of_the_row_are_pinned()
    {
        var vnode = new AVnode();
        vnode.Machine.VNode.Losses.Record(new UnixMs(2), [KeyRange.Of(RowSpace.Jobs, Key)]);
        vnode.Machine.VNode.Losses.Close(Source);

        Assert.True(vnode.Store.TryGet(LossTable.StateKey, out var row));

        Assert.Equal("010001040106016400630069070164006300690001020164", Convert.ToHexString(row.Span));
    }
}
