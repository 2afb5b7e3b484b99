using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Core.Catalog;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Sealing;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Lifecycle;

/// <summary>A starting node must not check an address without the rules of the databases.</summary>
public sealed class LocalSendersTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly LocalSenders _senders;

    public LocalSendersTests() => _senders = new LocalSenders(
        new WebhookOptions { AllowLoopback = true }, new RouteSeal([new byte[32]]), _time, NullLoggerFactory.Instance);

    [Fact]
    public async Task A_check_waits_for_the_rules()
    {
        var databases = new DatabaseTable();
        databases.Put(new() { Name = "shop", AllowNetworks = ["10.1.0.0/16"] });

        var check = CheckAsync();
        _senders.Open(databases);

        Assert.Contains("allow_networks", (await check).Error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_is_refused_if_the_node_does_not_open_in_time()
    {
        var check = CheckAsync();
        _time.Advance(LocalRouter.OpenWait);

        Assert.Equal(ErrorCodes.Unavailable, (await check).Error!.Code);
    }

    public void Dispose() => _senders.Dispose();

    private Task<TargetCheck> CheckAsync() =>
        _senders.CheckAsync("http://127.0.0.1:9/", "shop", TestContext.Current.CancellationToken);
}
