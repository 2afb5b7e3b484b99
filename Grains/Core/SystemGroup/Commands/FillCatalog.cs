using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Losses;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Restores a missing route or database, if the system group may have lost it since the backup began. The
/// answer is new if a record was written. Without a record, it has the <see cref="LossState"/>.</summary>
/// <remarks>The route may have been deleted, paused or changed, so it comes back paused. The stand-in that a
/// repair has left counts as missing.</remarks>
public sealed record FillCatalog : SystemCommand
{
    public override SystemCommandKind Kind => SystemCommandKind.FillCatalog;

    public override FeatureLevel LevelNeeded =>
        FeatureLevel.Floor.With(FeatureLevel.RestorePauses, Route is { IsPausedByRestore: true });

    public FillSource Source { get; init; }

    public Route? Route { get; init; }

    /// <summary>It is ignored if there is a route.</summary>
    public Database? Database { get; init; }

    /// <summary>For a command without a record: whether the fill is complete. Its backup then writes nothing again.
    /// </summary>
    public bool IsEnd { get; init; }

    /// <summary>Returns the state that a command without a record has found.</summary>
    public static LossState StateOf(in JobAnswer answer) => (LossState)answer.RestoredCount;

    internal static FillCatalog Read(ref ByteReader reader) => new()
    {
        Source = FillSource.Read(ref reader),
        Route = reader.Bool() ? RouteCodec.Read(ref reader) : null,
        Database = reader.Bool() ? DatabaseCodec.Read(ref reader) : null,
        IsEnd = reader.Bool(),
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        Source.Write(writer);
        writer.Bool(Route is not null);
        if (Route is not null)
        {
            RouteCodec.Write(writer, Route);
        }

        writer.Bool(Database is not null);
        if (Database is not null)
        {
            DatabaseCodec.Write(writer, Database);
        }

        writer.Bool(IsEnd);
    }

    internal override bool IsRemembered(in JobAnswer answer, CommandNumber number) => answer.IsNew;

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (Route is not null)
        {
            return MayFill(system, Route.Key.Database) ? Fill(system, Route, number) : new JobAnswer(ErrorCode.None);
        }

        if (Database is not null)
        {
            var isMissing = system.Routes.Databases.Of(Database.Name).Revision == CommandNumber.None;
            return isMissing && MayFill(system, Database.Name)
                ? new PutDatabase { Database = Database }.Apply(system, number)
                : new JobAnswer(ErrorCode.None);
        }

        var state = system.Losses.StateFor(Source);
        if (IsEnd && state == LossState.Open)
        {
            system.Put(system.Losses.ClosedTo(Source));
        }

        return new JobAnswer(ErrorCode.None) { RestoredCount = (int)state };
    }

    /// <summary>The route keeps its creation number. So it sends all jobs that were accepted for it, but none of an
    /// earlier route that was deleted by force.</summary>
    private static JobAnswer Fill(SystemStateMachine system, Route route, CommandNumber number)
    {
        var present = system.FindRoute(route.Key);
        if (present is not (null or { IsStandIn: true, IsDeleting: false }))
        {
            return new JobAnswer(ErrorCode.None);
        }

        if (present is null && system.Routes.Count >= system.Options.RoutesMax)
        {
            return new JobAnswer(ErrorCode.VNodeFull);
        }

        system.Put(route with
        {
            Revision = number,
            Created = route.Created.Value > 0 && route.Created < number ? route.Created : Route.CreatedBeforeAll,
            IsPaused = true,
            IsDeleting = false,
            IsDeleteForced = false,
        });
        return new JobAnswer(ErrorCode.None, number) { IsNew = true };
    }

    private bool MayFill(SystemStateMachine system, string database) =>
        system.Losses.StateFor(Source with { Database = database }) == LossState.Open;
}
