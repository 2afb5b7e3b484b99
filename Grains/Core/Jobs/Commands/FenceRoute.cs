using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Refuses further jobs for a route that is being deleted. The answer counts its unfinished jobs.</summary>
public sealed record FenceRoute : JobCommand
{
    public override JobCommandKind Kind => JobCommandKind.FenceRoute;

    public RouteKey Route { get; init; }

    /// <summary>Jobs that were accepted with this revision of the route table, or an older one, are refused.</summary>
    public CommandNumber RouteRevision { get; init; }

    /// <summary>Whether the route is deleted even if it has unfinished jobs.</summary>
    public bool IsForced { get; init; }

    /// <summary>Each node has a route table of at least this revision, or gets one before it accepts jobs.</summary>
    public CommandNumber RouteFloor { get; init; }

    internal static FenceRoute Read(in CommandHead head, ref ByteReader reader) => new()
    {
        Head = head,
        Route = reader.Route(),
        RouteRevision = reader.Number(),
        IsForced = reader.Bool(),
        RouteFloor = reader.Number(),
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Route.Bytes);
        writer.VarI64(RouteRevision.Value);
        writer.Bool(IsForced);
        writer.VarI64(RouteFloor.Value);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        vnode.Fences.RaiseFloor(RouteFloor);
        return vnode.Fences.TryAdd(Route, RouteRevision, vnode.Options.RoutesMax)
            ? vnode.Done() with { UnfinishedCount = vnode.Jobs.UnfinishedByRoute(Route) }
            : new JobAnswer(ErrorCode.VNodeFull);
    }
}
