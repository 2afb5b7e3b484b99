using TimeMachine.Core.Catalog;

namespace TimeMachine.Core.SystemGroup;

/// <summary>A command that can add a route or enlarge one, within the limits of the cluster and the database.</summary>
public abstract record WriteRoute : SystemCommand
{
    public required Route Route { get; init; }

    /// <summary>The leader's default limit of routes per database; 0 for no limit.</summary>
    public int RoutesMax { get; init; }

    public override FeatureLevel LevelNeeded =>
        FeatureLevel.Floor.With(FeatureLevel.RestorePauses, Route.IsPausedByRestore);

    public override SystemCommand WithRoutesMax(int routesMax) => this with { RoutesMax = routesMax };

    private protected static bool IsClusterFull(SystemStateMachine system, Route? present) =>
        present is null && system.Routes.Count >= system.Options.RoutesMax;

    /// <summary>A change that does not enlarge a route is never refused, whatever the current limit is.</summary>
    private protected bool IsDatabaseFull(SystemStateMachine system, Route? present, Route next)
    {
        var (databases, name) = (system.Routes.Databases, next.Key.Database);
        var growth = DatabaseTable.CountOf(next) - DatabaseTable.CountOf(present);
        var max = databases.Of(name).RoutesMax ?? RoutesMax;
        return growth > 0 && max > 0 && databases.RoutesOf(name) + growth > max;
    }
}
