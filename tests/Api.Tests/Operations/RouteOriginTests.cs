using TimeMachine.Api.Tests.Access;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Primitives;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Sealing;
using TimeMachine.Grains.TimeZones;
using RouteTable = TimeMachine.Core.Catalog.RouteTable;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Stored credentials do not follow a route to another origin.</summary>
public sealed class RouteOriginTests : IDisposable
{
    private static readonly RouteSpec First = new() { Id = "hook", WebhookUrl = "http://127.0.0.1:9/" };
    private static readonly RouteSpec Moved = First with { WebhookUrl = "http://127.0.0.2:9/" };
    private readonly OneNode _node = new();

    private IRoutesGrain Routes => _node.Grains.Routes("shop");

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task A_route_with_a_client_certificate_moves_only_if_that_is_removed()
    {
        await Routes.PutAsync(First with { ClientCertificate = Certificates.ClientPem("shop") });

        var keeping = await Routes.PutAsync(Moved);
        var removing = await Routes.PutAsync(Moved with { ClientCertificate = "" });

        Assert.Contains("the stored client_certificate.", keeping.Error?.Message, StringComparison.Ordinal);
        Assert.Null(removing.Error);
    }

    [Fact]
    public async Task Credentials_that_are_stored_between_the_check_and_the_move_stay_behind()
    {
        await Routes.PutAsync(First);
        var (node, time) = (_node.Memory.Node, _node.Clock.Fake);
        var racing = new AfterOtherChange(node, () => Routes.PutAsync(First with { Headers = [new("X-Key", "a")] }));
        var seal = new RouteSeal([new byte[32]]);
        var routes = new RoutesGrain(racing, node, _node.Memory.Sender, new(time), seal, TimeZoneData.BuiltIn, time)
        {
            Database = "shop",
        };

        var move = await routes.PutAsync(Moved);

        Assert.Contains("the stored headers.", move.Error?.Message, StringComparison.Ordinal);
        Assert.Equal(First.WebhookUrl, (await Routes.GetAsync("hook")).Route!.WebhookUrl);
    }

    /// <summary>Lets another client's change arrive just before each command.</summary>
    private sealed class AfterOtherChange(ISystemGroup group, Func<Task> change) : ISystemGroup
    {
        public FeatureLevel Level => group.Level;

        public async Task<JobAnswer> AskAsync(SystemCommand command)
        {
            await change();
            return await group.AskAsync(command);
        }

        public Task<RouteTable?> RoutesAsync() => group.RoutesAsync();

        public Task<long> UnfinishedAsync(RouteKey route) => group.UnfinishedAsync(route);

        public Task<DatabaseUse> UseAsync(string database) => group.UseAsync(database);
    }
}
