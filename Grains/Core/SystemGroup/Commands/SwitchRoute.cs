using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Pauses or resumes a route. The answer has the route's revision.</summary>
public abstract record SwitchRoute : SystemCommand
{
    public RouteKey Key { get; init; }

    /// <summary>The revision that the client named. It is stored, but has no effect.</summary>
    public CommandNumber? IfMatch { get; init; }

    private protected abstract bool Pauses { get; }

    internal static T Of<T>(RouteActionLayout stored)
        where T : SwitchRoute, new() => new() { Key = stored.Key, IfMatch = stored.Revision };

    private protected override void WriteFields(ByteWriter writer) => new RouteActionLayout(Key, IfMatch).Write(writer);

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (system.FindRoute(Key) is not { } present)
        {
            return new JobAnswer(ErrorCode.RouteNotFound);
        }

        if (present.IsDeleting)
        {
            return new JobAnswer(ErrorCode.RouteDeleted, present.Revision);
        }

        if (present.IsPaused == Pauses && !present.IsPausedByRestore)
        {
            return new JobAnswer(ErrorCode.None, present.Revision);
        }

        system.Put(present with { Revision = number, IsPaused = Pauses, IsPausedByRestore = false });
        return new JobAnswer(ErrorCode.None, number) { HasChanged = true };
    }
}
