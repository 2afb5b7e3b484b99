using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Changes the permit records of limited routes. The granter never exceeds a limit, but a raise that would
/// exceed one is ignored all the same.</summary>
public sealed record GrantPermits : SystemCommand
{
    /// <summary>The maximum number of changes in one grant.</summary>
    public const int PermitsMax = 4_096;

    public override SystemCommandKind Kind => SystemCommandKind.GrantPermits;

    /// <summary>The number of the grant, by which the granter sees that it was applied.</summary>
    public long Grant { get; init; }

    public IReadOnlyList<PermitChange> Permits { get; init; } = [];

    internal static GrantPermits Read(ref ByteReader reader)
    {
        var grant = reader.VarI64();
        var permits = new List<PermitChange>();
        for (var count = reader.VarInt(PermitsMax); count > 0 && !reader.Failed; count--)
        {
            permits.Add(new PermitChange(
                reader.Route(),
                new NodeId(reader.VarInt(ushort.MaxValue)),
                reader.U64(),
                reader.VarInt(RouteLimits.ConcurrencyMax),
                reader.VarInt(RouteLimits.RatePerSecondMax)));
        }

        return new GrantPermits { Grant = grant, Permits = permits };
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        Invariant.Require(Permits.Count <= PermitsMax);
        writer.VarI64(Grant);
        writer.VarInt(Permits.Count);
        foreach (var permit in Permits)
        {
            writer.Bytes(permit.Route.Bytes);
            writer.VarInt(permit.Node.Value);
            writer.U64(permit.Session);
            writer.VarInt(permit.Slots);
            writer.VarInt(permit.Rate);
        }
    }

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        // Reductions come before raises, so that one command can move a slot between holders.
        ChangeAll(system, mayRaise: false);
        ChangeAll(system, mayRaise: true);
        system.Permits.OnGranted(Grant);
        return new JobAnswer(ErrorCode.None);
    }

    private void ChangeAll(SystemStateMachine system, bool mayRaise)
    {
        foreach (var change in Permits)
        {
            if (system.FindRoute(change.Route) is { } route)
            {
                Change(system, route, change, mayRaise);
            }
        }
    }

    private static void Change(SystemStateMachine system, Route route, PermitChange change, bool mayRaise)
    {
        var slotsOfOthers = 0L;
        var rateOfOthers = 0L;
        var own = default(PermitRecord);
        foreach (var record in system.Permits.Of(route.Key))
        {
            var isOwn = record.Node == change.Node && record.Session == change.Session;
            if (isOwn)
            {
                own = record;
            }

            slotsOfOthers += isOwn ? 0 : record.Slots;
            rateOfOthers += isOwn ? 0 : record.Rate;
        }

        // Check the two limits separately. After a limit was lowered, the sum of the records may exceed it. The sum can
        // only fall if a change that lowers one value and raises the other applies at least the reduction.
        var slots = Allowed(change.Slots, own.Slots, mayRaise ? slotsOfOthers : int.MaxValue, route.Concurrency);
        var rate = Allowed(change.Rate, own.Rate, mayRaise ? rateOfOthers : int.MaxValue, route.RatePerSecond);
        if (slots != own.Slots || rate != own.Rate)
        {
            var timeoutMs = Math.Max(own.TimeoutMs, route.TimeoutMs);
            system.Put(route.Key, new PermitRecord(change.Node, change.Session, slots, rate, timeoutMs));
        }
    }

    private static int Allowed(int wanted, int own, long ofOthers, int limit) =>
        wanted > own && wanted + ofOthers > limit ? own : wanted;
}
