using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Lets each replica index some more of the jobs that an older version has written. The leader proposes it
/// until its own index is complete. It changes no replicated state.</summary>
public sealed record BuildIndex : JobCommand
{
    internal const int RowsMax = 64;

    public override JobCommandKind Kind => JobCommandKind.BuildIndex;

    internal static BuildIndex Read(in CommandHead head, ref ByteReader reader)
    {
        reader.Closed(0, 0);
        reader.Closed(0, 0);
        return new BuildIndex { Head = head };
    }

    /// <summary>Two reserved bytes give it the minimum length of a command.</summary>
    private protected override void WriteFields(ByteWriter writer) => writer.U16(0);

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        vnode.Output.IndexedCount += vnode.Jobs.Index.IsComplete ? 0 : RowsMax;
        vnode.Jobs.Index.Build(vnode.Jobs, RowsMax);
        return vnode.Done();
    }
}
