using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <content>The changes that commands make. Each one updates the state in memory and its row.</content>
public sealed partial class SystemStateMachine
{
    internal void Put(Route route)
    {
        Routes.Put(route);
        NoteChange(route.Key, route.IsDeleting);
        _rows.Value.Clear();
        RouteCodec.Write(_rows.Value, route);
        _rows.Put(_rows.RouteKeyOf(route.Key));

        // An attempt keeps the timeout of its claim, so each permit record keeps the longest timeout so far.
        foreach (var record in Permits.Of(route.Key))
        {
            if (record.TimeoutMs < route.TimeoutMs)
            {
                Put(route.Key, record with { TimeoutMs = route.TimeoutMs });
            }
        }
    }

    internal void RemoveRoute(RouteKey route, CommandNumber revision)
    {
        Routes.Remove(route, revision);
        NoteChange(route, isDeleting: false);
        _rows.Delete(_rows.RouteKeyOf(route));
        foreach (var record in Permits.Of(route))
        {
            _rows.Delete(_rows.PermitKeyOf(route, record.Node, record.Session));
        }

        Permits.Drop(route);
    }

    internal void Put(RouteKey route, PermitRecord record)
    {
        Permits.Put(route, record);
        var key = _rows.PermitKeyOf(route, record.Node, record.Session);
        if (record.Slots == 0 && record.Rate == 0)
        {
            _rows.Delete(key);
            return;
        }

        _rows.Value.Clear();
        _rows.Value.VarInt(record.Slots);
        _rows.Value.VarInt(record.Rate);
        _rows.Value.VarInt(record.TimeoutMs);
        _rows.Put(key);
    }

    internal void Put(Database database)
    {
        DatabaseCount += Routes.Databases.Of(database.Name).Revision == CommandNumber.None ? 1 : 0;
        Routes.Put(database);
        _rows.Value.Clear();
        DatabaseCodec.Write(_rows.Value, database);
        _rows.Put(_rows.DatabaseKeyOf(database.Name));
    }

    /// <summary>The caller advances the table's revision.</summary>
    internal void Remove(Database database)
    {
        DatabaseCount--;
        Routes.Databases.Remove(database.Name);
        _rows.Delete(_rows.DatabaseKeyOf(database.Name));
    }

    internal void Put(ApiKey key)
    {
        Routes.Keys.Add(key);
        Routes.Advance(key.Revision);
        _rows.Value.Clear();
        ApiKeyCodec.Write(_rows.Value, key);
        _rows.Put(_rows.ApiKeyKeyOf(key.Id));
    }

    /// <summary>The caller advances the table's revision, once for all keys that its command removes.</summary>
    internal void Remove(ApiKey key)
    {
        Routes.Keys.Remove(key);
        _rows.Delete(_rows.ApiKeyKeyOf(key.Id));
    }

    internal void Put(NodeRecord record)
    {
        Nodes.Put(record);
        _rows.Value.Clear();
        _rows.Value.Name(record.Name);
        _rows.Value.U64(record.Incarnation);
        _rows.Value.Bool(record.IsRetired);
        _rows.Value.VarI64(record.AdmittedAt.Value);
        _rows.Put(_rows.NodeKeyOf(record.Node));
    }

    internal void Remove(NodeRecord record)
    {
        Nodes.Remove(record.Node);
        _rows.Delete(_rows.NodeKeyOf(record.Node));
    }

    /// <summary>The level is stored in the meta row, at the next checkpoint.</summary>
    internal void Raise(FeatureLevel level) => Level = level > Level ? level : Level;

    private void NoteChange(RouteKey route, bool isDeleting)
    {
        _changedRoutes.Add(route);
        if (isDeleting)
        {
            _deletingRoutes.Add(route);
        }
        else
        {
            _deletingRoutes.Remove(route);
        }
    }
}
