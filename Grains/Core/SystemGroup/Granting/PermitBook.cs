using System.Collections.Immutable;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>The upper bound of a holder's share of a limited route: all that was granted and is not known to be
/// released. Slots are concurrent sends, the rate is in sends per second, and <paramref name="TimeoutMs"/> is the
/// longest timeout that the route has had since the holder got a share.</summary>
/// <remarks>The record of <see cref="NodeId.None"/> has the part of the rate that is cooling down.</remarks>
public readonly record struct PermitRecord(NodeId Node, ulong Session, int Slots, int Rate, int TimeoutMs);

/// <summary>New values for one <see cref="PermitRecord"/>. Zero slots and a zero rate remove the record.</summary>
public readonly record struct PermitChange(RouteKey Route, NodeId Node, ulong Session, int Slots, int Rate);

/// <summary>The applied permit records. One thread writes; any thread may read.</summary>
public sealed class PermitBook
{
    private Copy _copy = new(ImmutableDictionary<RouteKey, ImmutableArray<PermitRecord>>.Empty, 0);

    /// <summary>The number of the grant applied last.</summary>
    public long LastGrant => _copy.LastGrant;

    /// <summary>The routes that have at least one record, unordered.</summary>
    public IEnumerable<RouteKey> Routes => _copy.Records.Keys;

    /// <summary>Returns the records of a route, ordered by node and session.</summary>
    public ImmutableArray<PermitRecord> Of(RouteKey route) =>
        _copy.Records.TryGetValue(route, out var records) ? records : [];

    /// <summary>Returns the record of one holder; zero if it has none.</summary>
    public PermitRecord Of(RouteKey route, NodeId node, ulong session)
    {
        foreach (var record in Of(route))
        {
            if (record.Node == node && record.Session == session)
            {
                return record;
            }
        }

        return default;
    }

    internal void Put(RouteKey route, PermitRecord record)
    {
        var records = Of(route);
        var place = 0;
        while (place < records.Length && Order(records[place], record) < 0)
        {
            place++;
        }

        var isThere = place < records.Length && Order(records[place], record) == 0;
        if (isThere)
        {
            records = records.RemoveAt(place);
        }

        var isHeld = record.Slots > 0 || record.Rate > 0;
        Set(route, isHeld ? records.Insert(place, record) : records);
    }

    internal void Drop(RouteKey route) => Set(route, []);

    internal void OnGranted(long number) => _copy = _copy with { LastGrant = number };

    private static int Order(PermitRecord left, PermitRecord right)
    {
        var order = left.Node.CompareTo(right.Node);
        return order != 0 ? order : left.Session.CompareTo(right.Session);
    }

    private void Set(RouteKey route, ImmutableArray<PermitRecord> records) => _copy = _copy with
    {
        Records = records.IsEmpty ? _copy.Records.Remove(route) : _copy.Records.SetItem(route, records),
    };

    private sealed record Copy(ImmutableDictionary<RouteKey, ImmutableArray<PermitRecord>> Records, long LastGrant);
}
