using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Begins the delete of a route: new jobs are refused, and <see cref="RouteDeletion"/> fences the vnodes with
/// the mark's revision. The answer has that revision. A second delete joins the first one, unless only the second is
/// forced.</summary>
public sealed record MarkRouteDeleting : SystemCommand
{
    public override SystemCommandKind Kind => SystemCommandKind.MarkRouteDeleting;

    public RouteKey Key { get; init; }

    /// <summary>The expected revision; null for any.</summary>
    public CommandNumber? IfMatch { get; init; }

    /// <summary>Whether the delete proceeds despite unfinished jobs.</summary>
    public bool IsForced { get; init; }

    internal static MarkRouteDeleting Of(RouteActionLayout stored) =>
        new() { Key = stored.Key, IfMatch = stored.Revision, IsForced = stored.IsForced };

    private protected override void WriteFields(ByteWriter writer) =>
        new RouteActionLayout(Key, IfMatch, IsForced).Write(writer);

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (system.FindRoute(Key) is not { } present)
        {
            return new JobAnswer(ErrorCode.RouteNotFound);
        }

        if (!Matches(IfMatch, present.Revision))
        {
            return new JobAnswer(ErrorCode.VersionMismatch, present.Revision);
        }

        if (present.IsDeleting && (present.IsDeleteForced || !IsForced))
        {
            return new JobAnswer(ErrorCode.None, present.Revision) { IsDeletePending = true };
        }

        system.Put(present with { Revision = number, IsDeleting = true, IsDeleteForced = IsForced });
        return new JobAnswer(ErrorCode.None, number) { IsDeletePending = true };
    }

    /// <summary>A request that joined another delete is not remembered, because no command would settle it.</summary>
    internal override bool IsRemembered(in JobAnswer answer, CommandNumber number) =>
        !answer.IsDeletePending || answer.Version == number;

    /// <summary>If another mark has replaced this request's mark, the answer belongs to a different delete.</summary>
    internal override bool IsOutdated(in JobAnswer remembered, SystemStateMachine system) =>
        remembered.IsDeletePending && system.FindRoute(Key)?.Revision != remembered.Version;
}
