using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>The routes that the vnodes of a node refer to.</summary>
internal sealed class UsedRoutes
{
    /// <summary>The routes of their unfinished jobs and their schedules.</summary>
    public HashSet<RouteKey> Keys { get; } = [];

    /// <summary>The highest revision below which a vnode refuses route tables.</summary>
    public CommandNumber Revision { get; private set; }

    public void Add(JobStateMachine vnode)
    {
        var writer = new ByteWriter();
        vnode.VNode.Jobs.WriteRoutes(writer);
        var routes = new ByteReader(writer.Written);
        for (var count = routes.VarInt(); count > 0; count--)
        {
            Keys.Add(routes.Route());
            routes.VarI64();
            routes.VarI64();
        }

        Revision = vnode.RouteFloor > Revision ? vnode.RouteFloor : Revision;
    }
}
