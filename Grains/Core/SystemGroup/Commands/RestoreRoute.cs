using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Writes a route from a backup in the paused state, and replaces any existing one. The answer has the route's
/// revision, and is new if there was no such route.</summary>
public sealed record RestoreRoute : WriteRoute
{
    /// <summary>Stands in place of the kind if <see cref="ChecksLimits"/> is set.</summary>
    internal const byte TagWithLimits = (byte)SystemCommandKind.RestoreRoute | 0x80;

    public override SystemCommandKind Kind => SystemCommandKind.RestoreRoute;

    /// <summary>The log index from which new revisions are counted, if the group's index is lower.</summary>
    public LogIndex NumbersFrom { get; init; }

    internal override LogIndex? RaisesNumbersTo => NumbersFrom;

    /// <summary>Whether the limit of the route's database applies.</summary>
    public bool ChecksLimits { get; init; }

    private protected override byte Tag => ChecksLimits ? TagWithLimits : base.Tag;

    internal static RestoreRoute Read(ref ByteReader reader, bool checksLimits) => new()
    {
        Route = RouteCodec.Read(ref reader)!,
        NumbersFrom = new LogIndex(reader.VarI64()),
        ChecksLimits = checksLimits,
        RoutesMax = checksLimits ? reader.VarInt() : 0,
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        RouteCodec.Write(writer, Route);
        writer.VarI64(NumbersFrom.Value);
        if (ChecksLimits)
        {
            writer.VarInt(RoutesMax);
        }
    }

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        var present = system.FindRoute(Route.Key);
        if (present is { IsDeleting: true })
        {
            return new JobAnswer(ErrorCode.RouteDeleted, present.Revision);
        }

        if (Route.Created.Value <= 0 || Route.Created >= number)
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        if (IsClusterFull(system, present))
        {
            return new JobAnswer(ErrorCode.VNodeFull);
        }

        if (ChecksLimits && IsDatabaseFull(system, present, Route))
        {
            return new JobAnswer(ErrorCode.DatabaseRoutesFull);
        }

        // The route keeps the older of the two creation numbers, so that it sends the jobs of the backup.
        system.Put(Route with
        {
            Revision = number,
            Created = present is not null && present.Created < Route.Created ? present.Created : Route.Created,
            IsPaused = true,
            IsDeleting = false,
            IsDeleteForced = false,
        });
        return new JobAnswer(ErrorCode.None, number) { IsNew = present is null };
    }
}
