using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>A request from the system group's leader to the leaders of vnodes, or one vnode's response. The vnodes
/// refuse creates that use older revisions of the route, and count its unfinished jobs. Format:
/// docs/formats/system.md.</summary>
/// <param name="Route">The route that is being deleted.</param>
/// <param name="Revision">The revision of the delete mark.</param>
/// <param name="IsForced">Whether the delete proceeds despite unfinished jobs.</param>
/// <param name="UnfinishedCount">In a response: the vnode's unfinished jobs. In a request: 0.</param>
/// <param name="VNodes">The vnodes to fence, or the one that responds.</param>
public sealed record RouteFence(
    RouteKey Route, CommandNumber Revision, bool IsForced, long UnfinishedCount, IReadOnlyList<VNodeId> VNodes)
{
    /// <summary>In a request: the revision that the route tables of all nodes have reached.</summary>
    public CommandNumber Floor { get; init; }

    /// <summary>In a response: why the vnode refused; none if it counted its jobs.</summary>
    public ErrorCode Code { get; init; }

    public const byte FormatVersion = 1;

    private const int VNodesMax = 65_536;

    public void Write(ByteWriter writer)
    {
        writer.U8(FormatVersion);
        writer.Bytes(Route.Bytes);
        writer.VarI64(Revision.Value);
        writer.Bool(IsForced);
        writer.VarI64(UnfinishedCount);
        writer.VarI64(Floor.Value);
        writer.U16((ushort)Code);
        writer.VarInt(VNodes.Count);
        foreach (var vnode in VNodes)
        {
            writer.VarInt(vnode.Value);
        }
    }

    /// <summary>Reads a request or response.</summary>
    /// <returns><see cref="ErrorCode.None"/>, <see cref="ErrorCode.UnsupportedFormat"/> or
    /// <see cref="ErrorCode.MalformedFormat"/>.</returns>
    public static ErrorCode TryRead(ReadOnlySpan<byte> bytes, out RouteFence? fence)
    {
        fence = null;
        var reader = new ByteReader(bytes);
        var version = reader.U8();
        if (!reader.Failed && version != FormatVersion)
        {
            return ErrorCode.UnsupportedFormat;
        }

        var isKey = RouteKey.TryDecode(reader.Bytes(RouteKey.BytesMax), out var route);
        var revision = new CommandNumber(reader.VarI64());
        var isForced = reader.Bool();
        var unfinished = reader.VarI64();
        var floor = new CommandNumber(reader.VarI64());
        var refusal = (ErrorCode)reader.U16();
        var vnodes = new List<VNodeId>();
        for (var count = reader.VarInt(VNodesMax); count > 0 && !reader.Failed; count--)
        {
            vnodes.Add(new VNodeId(reader.VarInt(VNodesMax - 1)));
        }

        if (!reader.AtEnd || !isKey || unfinished < 0)
        {
            return ErrorCode.MalformedFormat;
        }

        fence = new RouteFence(route, revision, isForced, unfinished, vnodes) { Floor = floor, Code = refusal };
        return ErrorCode.None;
    }
}
