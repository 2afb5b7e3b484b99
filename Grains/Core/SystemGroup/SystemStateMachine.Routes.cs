using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.SystemGroup;

public sealed partial class SystemStateMachine
{
    private static readonly CommandNumber MustNotExist = new(-1);
    private readonly SortedSet<RouteKey> _deletingRoutes = [];
    private readonly List<RouteKey> _changedRoutes = [];

    public IReadOnlyCollection<RouteKey> DeletingRoutes => _deletingRoutes;

    /// <summary>The routes that the last applied entry wrote or removed.</summary>
    public IReadOnlyList<RouteKey> ChangedRoutes => _changedRoutes;

    private JobAnswer PutRoute(SystemCommand command, CommandNumber number)
    {
        var present = Find(command.Route!.Key);
        if (present is { IsDeleting: true })
        {
            return Refused(ErrorCode.RouteDeleted, present);
        }

        // A create is compared as a whole: it inherits no field from the existing route.
        var isCreate = command.IfMatch == MustNotExist;
        if (TryEdit(command, isCreate ? null : present, out var edited) != RouteEditProblem.None)
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        if (isCreate && present is not null && present.HasSameContent(edited))
        {
            return new JobAnswer(ErrorCode.None, present.Revision);
        }

        return WriteEdited(command, present, edited, number);
    }

    private JobAnswer PatchRoute(SystemCommand command, CommandNumber number)
    {
        if (Find(command.Route!.Key) is not { } present)
        {
            return new JobAnswer(ErrorCode.RouteNotFound);
        }

        if (present.IsDeleting)
        {
            return Refused(ErrorCode.RouteDeleted, present);
        }

        return TryEdit(command, present, out var edited) == RouteEditProblem.None
            ? WriteEdited(command, present, edited, number)
            : new JobAnswer(ErrorCode.InvalidRequest);
    }

    /// <summary>Writes a route from a backup, replacing any existing one. The route keeps the older of the two creation
    /// numbers, so that it sends the jobs of the backup.</summary>
    private JobAnswer RestoreRoute(SystemCommand command, CommandNumber number)
    {
        var stored = command.Route!;
        var present = Find(stored.Key);
        if (present is { IsDeleting: true })
        {
            return Refused(ErrorCode.RouteDeleted, present);
        }

        if (stored.Created.Value <= 0 || stored.Created >= number)
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        if (present is null && Routes.Count >= _options.RoutesMax)
        {
            return new JobAnswer(ErrorCode.VNodeFull);
        }

        if (command.ChecksLimits && IsDatabaseFull(command, present, stored))
        {
            return new JobAnswer(ErrorCode.DatabaseRoutesFull);
        }

        Write(stored with
        {
            Revision = number,
            Created = present is not null && present.Created < stored.Created ? present.Created : stored.Created,
            IsPaused = true,
            IsDeleting = false,
            IsDeleteForced = false,
        });
        return new JobAnswer(ErrorCode.None, number) { IsNew = present is null };
    }

    private static RouteEditProblem TryEdit(SystemCommand command, Route? present, out Route edited) =>
        new RouteEdit(command.Route!, command.Fields).TryApply(present, out edited);

    private JobAnswer WriteEdited(SystemCommand command, Route? present, Route edited, CommandNumber number)
    {
        if (!Matches(command.IfMatch, present))
        {
            return new JobAnswer(ErrorCode.VersionMismatch, present?.Revision ?? default);
        }

        if (present is null && Routes.Count >= _options.RoutesMax)
        {
            return new JobAnswer(ErrorCode.VNodeFull);
        }

        if (IsDatabaseFull(command, present, edited))
        {
            return new JobAnswer(ErrorCode.DatabaseRoutesFull);
        }

        Write(edited with { Revision = number, Created = present?.Created ?? number });
        return new JobAnswer(ErrorCode.None, number) { IsNew = present is null };
    }

    /// <summary>A change that does not enlarge a route is never refused, whatever the current limit is.</summary>
    private bool IsDatabaseFull(SystemCommand command, Route? present, Route edited)
    {
        var name = edited.Key.Database;
        var growth = DatabaseTable.CountOf(edited) - DatabaseTable.CountOf(present);
        var max = Routes.Databases.Of(name).RoutesMax ?? command.RoutesMax;
        return growth > 0 && max > 0 && Routes.Databases.RoutesOf(name) + growth > max;
    }

    private Route? Find(RouteKey key) => Routes.TryGet(key, out var route) ? route : null;

    /// <summary>In the result, <see cref="JobAnswer.IsNew"/> means that the delete is still in progress. A second
    /// delete joins the first one, unless only the second is forced.</summary>
    private JobAnswer MarkDeleting(SystemCommand command, CommandNumber number)
    {
        if (!Routes.TryGet(command.Key, out var present))
        {
            return new JobAnswer(ErrorCode.RouteNotFound);
        }

        if (!Matches(command.IfMatch, present))
        {
            return Refused(ErrorCode.VersionMismatch, present);
        }

        if (present.IsDeleting && (present.IsDeleteForced || !command.IsForced))
        {
            return new JobAnswer(ErrorCode.None, present.Revision) { IsNew = true };
        }

        Write(present with { Revision = number, IsDeleting = true, IsDeleteForced = command.IsForced });
        return new JobAnswer(ErrorCode.None, number) { IsNew = true };
    }

    private JobAnswer FinishDelete(SystemCommand command, CommandNumber number)
    {
        if (!IsMarkedBy(command, out var present))
        {
            return SettledBefore(command, present);
        }

        Routes.Remove(command.Key, number);
        _deletingRoutes.Remove(command.Key);
        _changedRoutes.Add(command.Key);
        _rows.Delete(_rows.RouteKeyOf(command.Key));
        DropLeases(command.Key);
        return new JobAnswer(ErrorCode.None, number);
    }

    private JobAnswer UndoDelete(SystemCommand command, CommandNumber number)
    {
        if (!IsMarkedBy(command, out var present))
        {
            return SettledBefore(command, present);
        }

        Write(present! with { Revision = number, IsDeleting = false, IsDeleteForced = false });
        var reason = command.Refusal != ErrorCode.None ? command.Refusal : ErrorCode.Unavailable;
        return new JobAnswer(command.UnfinishedCount > 0 ? ErrorCode.RouteInUse : reason, number)
        {
            UnfinishedCount = command.UnfinishedCount,
        };
    }

    private JobAnswer SetPaused(SystemCommand command, CommandNumber number, bool isPaused)
    {
        if (!Routes.TryGet(command.Key, out var present))
        {
            return new JobAnswer(ErrorCode.RouteNotFound);
        }

        if (present.IsDeleting)
        {
            return Refused(ErrorCode.RouteDeleted, present);
        }

        if (present.IsPaused == isPaused)
        {
            return new JobAnswer(ErrorCode.None, present.Revision);
        }

        Write(present with { Revision = number, IsPaused = isPaused });
        return new JobAnswer(ErrorCode.None, number) { IsNew = true };
    }

    private bool IsMarkedBy(SystemCommand command, out Route? present)
    {
        present = Routes.TryGet(command.Key, out var found) ? found : null;
        return present is { IsDeleting: true } && present.Revision == command.IfMatch;
    }

    /// <summary>Returns whether this request's delete mark has been replaced by another one. The remembered result then
    /// belongs to a different delete, so the request is executed again.</summary>
    private bool IsReplacedMark(SystemCommand command, in JobAnswer earlier)
    {
        var isOpen = command.Kind == SystemCommandKind.MarkRouteDeleting && earlier.IsNew;
        return isOpen && !(Routes.TryGet(command.Key, out var present) && present.Revision == earlier.Version);
    }

    /// <summary>Handles a delete that a forced delete or another leader settled first. A route that is missing or was
    /// created again counts as deleted. If the same route still exists, the reason for the refusal is no longer
    /// known.</summary>
    private JobAnswer SettledBefore(SystemCommand command, Route? present)
    {
        if (TryRepeat(command.RequestId, out var earlier) && !earlier.IsNew)
        {
            return earlier;
        }

        return present is null || present.Created > command.IfMatch
            ? new JobAnswer(ErrorCode.None, Routes.Revision)
            : Refused(ErrorCode.Unavailable, present);
    }

    internal void Write(Route route)
    {
        Routes.Put(route);
        NoteChange(route);
        _rows.Value.Clear();
        RouteCodec.Write(_rows.Value, route);
        _rows.Put(_rows.RouteKeyOf(route.Key));
        OnTimeout(route);
    }

    private void NoteChange(Route route)
    {
        _changedRoutes.Add(route.Key);
        if (route.IsDeleting)
        {
            _deletingRoutes.Add(route.Key);
        }
        else
        {
            _deletingRoutes.Remove(route.Key);
        }
    }

    private static bool Matches(CommandNumber? ifMatch, Route? present)
    {
        if (ifMatch is not { } wanted)
        {
            return true;
        }

        return wanted == MustNotExist ? present is null : present?.Revision == wanted;
    }

    private static JobAnswer Refused(ErrorCode code, Route present) => new(code, present.Revision);
}
