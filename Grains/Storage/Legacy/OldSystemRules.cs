using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Storage.Legacy;

/// <summary>Applies the system group's commands of format 1, as <see cref="OldJobRules"/> does for vnodes. Commands
/// whose effect is the same today run through today's code.</summary>
internal readonly struct OldSystemRules(SystemStateMachine system, CommandNumber number)
{
    private const int RoutesMax = 10_000;

    public static void Apply(SystemStateMachine system, ReadOnlyMemory<byte> payload)
    {
        var code = SystemCommandCodec.TryDecode(payload.Span[1..], out var commands);
        Invariant.Require(code == ErrorCode.None);
        foreach (var (position, command) in commands.Index())
        {
            system.Clock = OldJobRules.ClockAt(command.Time > system.Clock.Last ? command.Time : system.Clock.Last);
            new OldSystemRules(system, CommandNumber.At(system.Applied, position)).Apply(command);
        }
    }

    private void Apply(SystemCommand command)
    {
        var settlesDelete = command.Kind is SystemCommandKind.FinishRouteDelete or SystemCommandKind.UndoRouteDelete;
        if (!settlesDelete && (system.TryRepeat(command.RequestId, out _) || system.IsRequestsFull(command)))
        {
            return;
        }

        var present = system.Routes.TryGet(command.Route?.Key ?? command.Key, out var found) ? found : null;
        var isMarked = present is { IsDeleting: true } && present.Revision == command.IfMatch;
        var answer = command.Kind switch
        {
            SystemCommandKind.PutRoute => Put(command, present),
            SystemCommandKind.MarkRouteDeleting when present is not null && Matches(command.IfMatch, present) =>
                Write(present with { IsDeleting = true, IsDeleteForced = command.IsForced }, isNew: true),
            _ when settlesDelete && !isMarked => SettledBefore(command, present),
            _ => system.Dispatch(command, number),
        };
        system.Remember(command.RequestId, number, answer with { Offset = number.Index });
    }

    private JobAnswer Put(SystemCommand command, Route? present)
    {
        var asked = command.Route! with { IsDeleting = false, IsDeleteForced = false };
        return present switch
        {
            { IsDeleting: true } => new JobAnswer(ErrorCode.RouteDeleted, present.Revision),
            _ when !RouteCodec.IsValid(asked) => new JobAnswer(ErrorCode.InvalidRequest),
            not null when command.IfMatch?.Value == -1 && present.HasSameContent(asked) =>
                new JobAnswer(ErrorCode.None, present.Revision),
            _ when !Matches(command.IfMatch, present) =>
                new JobAnswer(ErrorCode.VersionMismatch, present?.Revision ?? default),
            null when system.Routes.Count >= RoutesMax => new JobAnswer(ErrorCode.VNodeFull),
            _ => Write(asked with { Created = present?.Created ?? number }, isNew: present is null),
        };
    }

    private JobAnswer SettledBefore(SystemCommand command, Route? present) =>
        system.TryRepeat(command.RequestId, out var earlier) && !earlier.IsNew ? earlier
        : present is null ? new JobAnswer(ErrorCode.None, system.Routes.Revision)
        : new JobAnswer(ErrorCode.RouteInUse, present.Revision);

    private JobAnswer Write(Route route, bool isNew)
    {
        system.Write(route with { Revision = number });
        return new JobAnswer(ErrorCode.None, number) { IsNew = isNew };
    }

    private static bool Matches(CommandNumber? wanted, Route? present) =>
        wanted is not { } revision || (revision.Value == -1 ? present is null : present?.Revision == revision);
}
