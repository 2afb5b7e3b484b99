using System.Text;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains.Tests.Sealing;

/// <summary>Credentials of routes, encrypted and decrypted.</summary>
public sealed class RouteSealTests
{
    private const string Certificate = "-----BEGIN CERTIFICATE-----\nAQID\n-----END CERTIFICATE-----\n";
    private const string PrivateKey = "-----BEGIN PRIVATE KEY-----\nBAUG\n-----END PRIVATE KEY-----\n";
    private static readonly byte[] First = [.. Enumerable.Range(0, 32).Select(number => (byte)number)];
    private static readonly byte[] Second = [.. Enumerable.Range(1, 32).Select(number => (byte)number)];

    [Fact]
    public void A_stored_route_shows_no_credential_and_gives_them_back()
    {
        var route = ARoute();
        var seal = new RouteSeal([First]);

        var stored = seal.Seal(route);
        var opened = seal.Open(stored);

        var writer = new Core.Encoding.ByteWriter();
        RouteCodec.Write(writer, stored);
        var text = Encoding.Latin1.GetString(writer.Written);
        Assert.DoesNotContain("token-1", text, StringComparison.Ordinal);
        Assert.DoesNotContain("signing secret", text, StringComparison.Ordinal);
        Assert.DoesNotContain("BAUG", text, StringComparison.Ordinal);
        Assert.Contains("AQID", text, StringComparison.Ordinal);
        Assert.True(RouteCodec.IsValid(stored));
        Assert.True(route.HasSameContent(opened!));
    }

    [Fact]
    public void The_same_route_has_the_same_bytes_again_and_another_one_does_not()
    {
        var seal = new RouteSeal([First]);

        var stored = seal.Seal(ARoute());

        Assert.True(stored.HasSameContent(seal.Seal(ARoute())));
        Assert.NotEqual(stored.Headers[0].Value, seal.Seal(ARoute("other")).Headers[0].Value);
    }

    [Fact]
    public void An_edit_keeps_what_it_does_not_name()
    {
        var edit = new Route
        {
            Key = ARoute().Key,
            WebhookUrl = "",
            Headers = [new RouteHeader("authorization", "")],
            Secrets = [default(ReadOnlyMemory<byte>)],
        };

        var stored = new RouteSeal([First]).Seal(edit);

        Assert.Equal("", stored.Headers[0].Value);
        Assert.True(stored.Secrets[0].IsEmpty);
        Assert.Equal("", stored.ClientCertificate);
    }

    [Fact]
    public void A_missing_key_or_a_changed_value_opens_nothing()
    {
        var stored = new RouteSeal([First]).Seal(ARoute());
        var changed = stored.Secrets[0].ToArray();
        changed[^1] ^= 1;

        Assert.Null(new RouteSeal([Second]).Open(stored));
        Assert.Null(new RouteSeal([First]).Open(stored with { Secrets = [changed] }));
    }

    [Fact]
    public void No_credential_of_any_kind_or_length_opens_without_its_key()
    {
        var bare = ARoute() with { Headers = [], Secrets = [], ClientCertificate = "" };
        Route[] routes =
        [
            bare with { Headers = ARoute().Headers },
            bare with { ClientCertificate = Certificate + PrivateKey },
            .. Enumerable.Range(1, 64).Select(length => bare with { Secrets = [new byte[length]] }),
        ];

        Assert.All(routes, route => Assert.Null(new RouteSeal([Second]).Open(new RouteSeal([First]).Seal(route))));
    }

    [Fact]
    public void Routes_of_an_old_key_get_the_new_key_and_those_of_an_unknown_key_stay()
    {
        var seal = new RouteSeal([Second, First]);
        var routes = new RouteTable();
        routes.Put(new RouteSeal([First]).Seal(ARoute("old")) with { Revision = new CommandNumber(1) });
        routes.Put(new RouteSeal([new byte[32]]).Seal(ARoute("foreign")) with { Revision = new CommandNumber(2) });
        routes.Put(seal.Seal(ARoute("new")) with { Revision = new CommandNumber(3) });

        var commands = new StaleRoutes(seal).Next(routes);

        Assert.Equal(["old"], commands.Select(command => command.Route.Key.Id));
        foreach (var command in commands)
        {
            Assert.True(routes.TryGet(command.Route.Key, out var present));
            Assert.Equal(present.Revision, command.IfMatch);
            var problem = new RouteEdit(command.Route, command.Fields).TryApply(present, out var edited);
            Assert.Equal(RouteEditProblem.None, problem);
            Assert.False(seal.IsStale(edited));
            Assert.Equal(ARoute().Headers, new RouteSeal([Second]).Open(edited)!.Headers);
        }
    }

    [Fact]
    public void The_scan_ends_only_after_a_pass_without_a_stale_route()
    {
        var (seal, routes) = (new RouteSeal([Second, First]), new RouteTable());
        var stale = new StaleRoutes(seal);
        routes.Put(new RouteSeal([First]).Seal(ARoute()) with { Revision = new CommandNumber(1) });
        stale.Next(routes);
        Assert.Null(stale.CleanRevision);

        routes.Put(seal.Seal(ARoute()) with { Revision = new CommandNumber(2) });
        stale.Next(routes);

        Assert.Equal(routes.Revision, stale.CleanRevision);
    }

    private static Route ARoute(string id = "hook") => new()
    {
        Key = RouteKey.Of("shop", id),
        WebhookUrl = "https://shop.example/hook",
        Headers = [new RouteHeader("Authorization", "token-1")],
        Secrets = ["a signing secret of 24 b"u8.ToArray()],
        ClientCertificate = Certificate + PrivateKey,
    };
}
