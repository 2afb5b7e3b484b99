using System.Buffers.Binary;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.SystemGroup;

public sealed partial class SystemStateMachine
{
    private const byte MetaVersion = 4;

    /// <summary>Loads the state from a store's rows. An empty store gives the initial state.</summary>
    /// <exception cref="InvariantViolationException">The rows are malformed: the replica is rebuilt from a
    /// peer.</exception>
    public static SystemStateMachine Load(IRowStore store, SystemOptions options)
    {
        var machine = new SystemStateMachine(store, options);
        machine.LoadRows();
        return machine;
    }

    public void WriteCheckpoint()
    {
        var value = _rows.Value;
        value.Clear();
        value.U8(MetaVersion);
        value.VarI64(Applied.Value);
        value.VarI64(_numbersAhead);
        value.VarI64(Clock.Now.Value);
        value.VarI64(Clock.Last.Value);
        value.VarI64(Routes.Revision.Value);
        value.VarI64(Permits.LastGrant);
        value.VarInt(Level.Value);
        value.U128(_rows.Hash);
        _rows.Put(SystemRows.MetaKey);
    }

    private void LoadRows()
    {
        var revision = CommandNumber.None;
        var hash = UInt128.Zero;
        var lastGrant = 0L;
        if (_rows.TryGet(SystemRows.MetaKey, out var meta))
        {
            var reader = new ByteReader(meta.Span);
            var isKnown = reader.U8() == MetaVersion;
            Applied = new LogIndex(reader.VarI64());
            _numbersAhead = reader.VarI64();
            Clock = new LogClock(new MonoMs(reader.VarI64()), new UnixMs(reader.VarI64()));
            revision = new CommandNumber(reader.VarI64());
            lastGrant = reader.VarI64();
            Level = new FeatureLevel((ushort)reader.VarInt(ushort.MaxValue));
            hash = reader.U128();
            Invariant.Require(isKnown && reader.AtEnd);
        }

        LoadRoutes(revision);
        LoadDatabases();
        LoadKeys();
        LoadNodes();
        LoadPermits();
        LoadLosses();
        Requests.Load();
        Permits.OnGranted(lastGrant);
        Invariant.Require(_rows.Hash == hash);
    }

    private void LoadRoutes(CommandNumber revision)
    {
        var routes = new List<Route>();
        foreach (var row in _rows.Load(SystemRows.RouteSpace))
        {
            var reader = new ByteReader(row.Value.Span);
            var route = RouteCodec.Read(ref reader);
            Invariant.Require(route is not null && reader.AtEnd);
            routes.Add(route!);
            if (route!.IsDeleting)
            {
                _deletingRoutes.Add(route.Key);
            }
        }

        Routes.Reset(routes, revision);
    }

    private void LoadDatabases()
    {
        foreach (var row in _rows.Load(SystemRows.DatabaseSpace))
        {
            var reader = new ByteReader(row.Value.Span);
            var database = DatabaseCodec.Read(ref reader);
            Invariant.Require(database is not null && reader.AtEnd);
            Routes.Databases.Put(database!);
            DatabaseCount++;
        }
    }

    private void LoadKeys()
    {
        foreach (var row in _rows.Load(SystemRows.ApiKeySpace))
        {
            var reader = new ByteReader(row.Value.Span);
            var key = ApiKeyCodec.Read(ref reader);
            Invariant.Require(key is not null && reader.AtEnd);
            Routes.Keys.Add(key!);
        }
    }

    private void LoadNodes()
    {
        foreach (var row in _rows.Load(SystemRows.NodeSpace))
        {
            var node = new NodeId(BinaryPrimitives.ReadUInt16BigEndian(row.Key.Span[1..]));
            var reader = new ByteReader(row.Value.Span);
            var name = System.Text.Encoding.UTF8.GetString(reader.Bytes(NodeRecord.NameBytesMax));
            var incarnation = reader.U64();
            var isRetired = reader.Bool();
            Nodes.Put(new NodeRecord(node, name, incarnation, isRetired, new CommandNumber(reader.VarI64())));
            Invariant.Require(reader.AtEnd);
        }
    }

    private void LoadPermits()
    {
        foreach (var row in _rows.Load(SystemRows.PermitSpace))
        {
            var key = row.Key.Span;
            var isKey = RouteKey.TryDecode(key[1..^10], out var route);
            var node = new NodeId(BinaryPrimitives.ReadUInt16BigEndian(key[^10..]));
            var session = BinaryPrimitives.ReadUInt64BigEndian(key[^8..]);
            var reader = new ByteReader(row.Value.Span);
            Permits.Put(route, new PermitRecord(node, session, reader.VarInt(), reader.VarInt(), reader.VarInt()));
            Invariant.Require(isKey && reader.AtEnd);
        }
    }
}
