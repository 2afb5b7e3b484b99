using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Changes some fields of a route that exists.</summary>
public sealed record PatchRoute : EditRoute
{
    public override SystemCommandKind Kind => SystemCommandKind.PatchRoute;

    internal static PatchRoute Read(ref ByteReader reader) => new()
    {
        Route = RouteCodec.ReadDraft(ref reader)!,
        Fields = (RouteFields)reader.VarInt((int)RouteFields.All),
        RoutesMax = reader.VarInt(),
        IfMatch = reader.OptionalNumber(),
    };

    private protected override void WriteFields(ByteWriter writer) => WriteFields(writer, Fields);

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (system.FindRoute(Route.Key) is not { } present)
        {
            return new JobAnswer(ErrorCode.RouteNotFound);
        }

        if (present.IsDeleting)
        {
            return new JobAnswer(ErrorCode.RouteDeleted, present.Revision);
        }

        return TryEdit(present, out var edited)
            ? Store(system, present, edited, number)
            : new JobAnswer(ErrorCode.InvalidRequest);
    }
}
