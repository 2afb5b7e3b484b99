using System.Net;
using TimeMachine.Core.Primitives;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Grains.Sealing;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Tests.Sql;

/// <summary>The decisions of running and of starting nodes.</summary>
public sealed class SqlRepairTests
{
    internal static readonly SqlMember Self = Member("a", port: 1) with { GatewayPort = 30_000 };
    internal static readonly SqlMember Peer = Member("b", port: 2);

    internal static readonly SqlContent Known = new()
    {
        Secrets = new Dictionary<string, string>
        {
            ["nodes"] = Secret(1),
            ["routes"] = Secret(2),
            ["identity"] = SqlContent.IdentityOf(Secret(1)),
            [OldNodes.Mark] = Secret(3),
        },
        Plan = PlanChange.Register(PlanChange.Begin("a", 4, 3), "b", joins: true, FeatureLevel.Newest),
        MembershipVersion = 10,
        Members = [Self, Peer],
    };

    private static readonly ClusterCopy Copy = new(
        Known.Identity!, Known.Plan!, 10, new KeyUse(KeyUse.IdOf(Key(2)), 1, 3, ["shop/a", "shop/b"]));

    [Fact]
    public void A_database_that_is_ahead_of_the_node_is_left_alone()
    {
        var ahead = Known with { MembershipVersion = 12, Members = [Self, Dead(Peer), Member("c", port: 3)] };

        Assert.False(SqlRepair.Decide(Known, Known, Self).HasRows);
        Assert.False(SqlRepair.Decide(ahead, Known, Self).HasRows);
    }

    [Fact]
    public void An_empty_database_gets_everything_under_a_higher_version()
    {
        var repair = SqlRepair.Decide(new SqlContent { LacksSchema = true }, Known, Self);

        Assert.Equal(["schema", "members", "plan", "secrets"], repair.Lost);
        Assert.Equal(Known.Members, repair.Members);
        Assert.Equal(11, repair.MembershipVersion);
        Assert.Same(Known.Plan, repair.Plan);
        Assert.Equal(Secret(2), repair.Secrets["routes"]);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(10)]
    public void Members_of_an_older_table_that_the_node_does_not_know_are_dead(int version)
    {
        var former = Member("b", port: 9);

        var repair = SqlRepair.Decide(Known with { MembershipVersion = version, Members = [former] }, Known, Self);

        Assert.Equal([Self, Peer, Dead(former)], repair.Members);
        Assert.Equal(11, repair.MembershipVersion);
    }

    [Fact]
    public void A_living_row_of_a_dead_member_shows_a_restore_whatever_the_version()
    {
        var known = Known with { Members = [Self, Dead(Peer)] };

        var repair = SqlRepair.Decide(Known with { MembershipVersion = 14 }, known, Self);

        Assert.Equal([Self, Dead(Peer)], repair.Members);
        Assert.Equal(15, repair.MembershipVersion);
    }

    [Fact]
    public void A_repair_revives_no_member()
    {
        var peerDead = Known with { MembershipVersion = 4, Members = [Dead(Peer)] };
        var selfDead = new SqlContent { MembershipVersion = 4, Members = [Dead(Self)] };
        var selfForgotten = new SqlContent { MembershipVersion = 50, Members = [Peer] };

        Assert.Equal([Self, Dead(Peer)], SqlRepair.Decide(peerDead, Known, Self).Members);
        Assert.False(SqlRepair.Decide(selfDead, Known, Self).HasRows);
        Assert.False(SqlRepair.Decide(selfForgotten, Known, Self).HasRows);
    }

    [Fact]
    public void A_node_completes_the_row_that_another_has_written_and_reports_no_loss()
    {
        var found = Known with { MembershipVersion = 11, Members = [Self with { GatewayPort = 0 }, Peer] };

        var repair = SqlRepair.Decide(found, Known, Self);

        Assert.Equal([Self], repair.Members);
        Assert.Empty(repair.Lost);
    }

    [Fact]
    public void A_key_that_is_replaced_stays_under_another_name()
    {
        var found = Known with { Secrets = new Dictionary<string, string>(Known.Secrets) { ["routes"] = Secret(9) } };

        var secrets = SqlRepair.Decide(found, Known, Self).Secrets;

        Assert.Equal(Secret(2), secrets["routes"]);
        Assert.Equal(Secret(9), secrets[$"routes-{KeyUse.IdOf(Key(9))}"]);
    }

    [Fact]
    public void No_node_writes_to_the_database_of_another_cluster()
    {
        SqlContent[] others =
        [
            new() { Secrets = new Dictionary<string, string> { ["nodes"] = Secret(9) } },
            new() { HasOtherNames = true },
            new() { Plan = PlanChange.Begin("z", 4, 3) },
        ];

        Assert.All(others, other => Assert.NotNull(SqlRepair.Decide(other, Known, Self).Refusal));
        Assert.All(others, other => Assert.Contains(
            "another cluster", Starting(Copy, isLossAccepted: true).Decide(other).Refusal, StringComparison.Ordinal));
    }

    [Fact]
    public void The_disk_of_a_forgotten_node_does_not_start_but_that_of_another_does()
    {
        var forgotten = Known with { Plan = PlanChange.Forget(Known.Plan!, id: 2, Known.Plan!.Revision, out _) };

        var refusal = (Starting(Copy) with { Name = "b" }).Decide(forgotten).Refusal;

        Assert.Contains("empty directories", refusal, StringComparison.Ordinal);
        Assert.Null((Starting(Copy) with { Name = "a" }).Decide(forgotten).Refusal);
    }

    [Fact]
    public void A_used_disk_never_founds_a_cluster()
    {
        var withoutSetting = Starting(Copy) with { Settings = new SqlSettings() };

        Assert.Contains("Rebuild=true", withoutSetting.Decide(new SqlContent()).Refusal, StringComparison.Ordinal);
        Assert.Contains("another node", Starting(null).Decide(new SqlContent()).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_starting_node_waits_only_if_other_nodes_may_know_more()
    {
        var alone = Copy with { Plan = PlanChange.Begin("a", 4, 3) };

        Assert.True(Starting(Copy).ShouldWait(new SqlContent()));
        Assert.True(Starting(Copy).ShouldWait(Known with { MembershipVersion = 9 }));
        Assert.False(Starting(Copy).ShouldWait(Known));
        Assert.False(Starting(alone).ShouldWait(new SqlContent()));
        Assert.False((Starting(null) with { IsDiskUsed = false }).ShouldWait(new SqlContent()));
    }

    [Fact]
    public void A_rebuild_without_the_key_names_the_routes_and_needs_consent()
    {
        var refusal = Starting(Copy).Decide(new SqlContent()).Refusal;
        var accepted = Starting(Copy, isLossAccepted: true).Decide(new SqlContent());

        Assert.Contains("shop/a, shop/b and 1 more", refusal, StringComparison.Ordinal);
        Assert.Equal((Secret(8), Known.Identity), (accepted.Secrets["routes"], accepted.Secrets["identity"]));
        Assert.Same(Known.Plan, accepted.Plan);
    }

    [Fact]
    public void A_rebuild_writes_the_saved_default_key_back_and_no_other_key_of_the_file()
    {
        var node = Starting(Copy) with { FileKeys = [Key(5), Key(2)] };

        Assert.Equal(Secret(2), node.Decide(new SqlContent()).Secrets["routes"]);
    }

    [Fact]
    public void A_start_on_an_older_database_needs_no_setting()
    {
        var node = Starting(Copy) with { Settings = new SqlSettings() };

        var repair = node.Decide(Known with { Plan = PlanChange.Begin("a", 4, 3), MembershipVersion = 2 });

        Assert.Same(Known.Plan, repair.Plan);
        Assert.Empty(repair.Secrets);
    }

    internal static SqlMember Member(string name, int port) =>
        new(SiloAddress.New(IPAddress.Loopback, port, generation: 7), name, SiloStatus.Active);

    private static SqlMember Dead(SqlMember member) => member with { Status = SiloStatus.Dead };

    private static byte[] Key(byte fill) => [.. Enumerable.Repeat(fill, 32)];

    private static string Secret(byte fill) => Convert.ToBase64String(Key(fill));

    private static StartingNode Starting(ClusterCopy? copy, bool isLossAccepted = false) => new(
        new SqlSettings { Rebuild = true, AcceptsLostCredentials = isLossAccepted },
        IsDiskUsed: true,
        copy,
        FileKeys: [],
        (Secret(7), Secret(8)));
}
