using TimeMachine.Core.Catalog;
using TimeMachine.Core.SystemGroup;
using static TimeMachine.Core.Tests.SystemGroup.SystemDesk;

namespace TimeMachine.Core.Tests.SystemGroup;

/// <summary>The records of databases and nodes can be removed, so their limits count only those that exist.</summary>
public sealed class RemovalTests
{
    private static readonly PutDatabase PutShop = new() { Database = new Database { Name = "shop", JobsMax = 3 } };
    private static readonly DeleteDatabase DeleteShop = new() { Name = "shop" };
    private readonly SystemDesk _desk = new(new SystemOptions { DatabasesMax = 1, NodesMax = 1 });

    [Fact]
    public void A_deleted_database_is_not_listed_and_makes_room_for_another()
    {
        var put = _desk.Apply(PutShop);

        var deleted = _desk.Apply(DeleteShop);

        Assert.True(deleted.Version > put.Version);
        Assert.Equal(deleted.Version, _desk.Machine.Routes.Revision);
        Assert.True(_desk.Apply(new PutDatabase { Database = new Database { Name = "other" } }).IsOk);
        _desk.Restart();
        Assert.Equal("other", Assert.Single(_desk.Machine.Routes.Databases.List()).Name);
    }

    [Fact]
    public void A_database_with_a_route_keeps_its_limits()
    {
        _desk.Apply(PutShop);
        _desk.Apply(Put(ARoute()));

        Assert.Equal(ErrorCode.DatabaseInUse, _desk.Apply(DeleteShop).Code);
        Assert.Equal(3, _desk.Machine.Routes.Databases.Of("shop").JobsMax);
    }

    [Fact]
    public void A_delete_checks_the_version_and_can_be_repeated()
    {
        var version = _desk.Apply(PutShop).Version;

        Assert.Equal(ErrorCode.VersionMismatch, _desk.Apply(DeleteShop with { IfMatch = new(1) }).Code);
        Assert.True(_desk.Apply(DeleteShop with { IfMatch = version }).IsOk);
        Assert.True(_desk.Apply(DeleteShop).IsOk);

        Assert.Equal(0, _desk.Machine.DatabaseCount);
    }

    [Fact]
    public void Only_a_retired_node_is_forgotten()
    {
        _desk.Apply(Admission("a", node: 1));

        Assert.Equal(ErrorCode.NodeActive, _desk.Apply(new ForgetNode { Node = new NodeId(1) }).Code);
        Assert.True(_desk.Machine.Nodes.IsAdmitted(new NodeId(1), incarnation: 1));
    }

    [Fact]
    public void A_forgotten_node_frees_its_place_and_its_name_but_its_disk_is_not_admitted()
    {
        var forget = new ForgetNode { Node = new NodeId(1) };
        _desk.Apply(Admission("a", node: 1));
        _desk.Apply(new RetireNode { Name = "a" });
        Assert.Equal(ErrorCode.VNodeFull, _desk.Apply(Admission("b", node: 2)).Code);

        Assert.True(_desk.Apply(forget).IsOk);
        _desk.Restart();

        Assert.True(_desk.Apply(Admission("a", node: 2)).IsOk);
        Assert.True(_desk.Apply(forget).IsOk);
        Assert.False(_desk.Apply(Admission("a", node: 1)).IsOk);
        Assert.Equal(new NodeId(2), Assert.Single(_desk.Machine.Nodes.List()).Node);
    }

    [Fact]
    public void The_commands_have_golden_bytes()
    {
        var noRequestAndTime = new string('0', 34);

        Assert.Equal($"010111{noRequestAndTime}0473686F700108", HexOf(DeleteShop with { IfMatch = new(4) }));
        Assert.Equal($"010112{noRequestAndTime}02", HexOf(new ForgetNode { Node = new NodeId(2) }));
    }

    private static string HexOf(SystemCommand command) => Convert.ToHexString(SystemCommandCodec.Encode(command));

    private static AdmitNode Admission(string name, int node) =>
        new() { Name = name, Node = new NodeId(node), Incarnation = (ulong)node };
}
