using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Sets some fields of a route. <see cref="WriteRoute.Route"/> has the new values, as <see cref="RouteEdit"/>
/// reads them. The answer has the route's revision, and is new if the route was created.</summary>
public abstract record EditRoute : WriteRoute
{
    /// <summary>The fields to set; the others stay as they are when the command is applied.</summary>
    public RouteFields Fields { get; init; } = RouteFields.All;

    /// <summary>The expected revision, or <see cref="SystemCommand.MustNotExist"/>; null for any.</summary>
    public CommandNumber? IfMatch { get; init; }

    private protected void WriteFields(ByteWriter writer, RouteFields fields)
    {
        RouteCodec.Write(writer, Route);
        writer.VarInt((int)fields);
        writer.VarInt(RoutesMax);
        writer.Optional(IfMatch);
    }

    private protected bool TryEdit(Route? present, out Route edited) =>
        new RouteEdit(Route, Fields).TryApply(present, out edited) == RouteEditProblem.None;

    private protected JobAnswer Store(SystemStateMachine system, Route? present, Route edited, CommandNumber number)
    {
        if (!Matches(IfMatch, present?.Revision))
        {
            return new JobAnswer(ErrorCode.VersionMismatch, present?.Revision ?? default);
        }

        if (IsClusterFull(system, present))
        {
            return new JobAnswer(ErrorCode.VNodeFull);
        }

        if (IsDatabaseFull(system, present, edited))
        {
            return new JobAnswer(ErrorCode.DatabaseRoutesFull);
        }

        system.Put(edited with { Revision = number, Created = present is null ? number : edited.Created });
        return new JobAnswer(ErrorCode.None, number) { IsNew = present is null };
    }
}
