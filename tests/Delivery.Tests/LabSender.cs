using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Delivery.Names;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Delivery.Tests;

/// <summary>The product's sender of webhooks, as a node uses it. No other file of this project knows its types.
/// </summary>
internal sealed class LabSender : IDisposable
{
    private const int VNode = 3;

    // The longest that is allowed, for slow machines.
    private const int LimitMs = 60_000;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private readonly WebhookTargets _targets;
    private readonly WebhookSender _sender;
    private int _number;

    public LabSender((string Name, string Value)[] settings)
    {
        var section = new ConfigurationBuilder()
            .AddInMemoryCollection(
                settings.Select(static setting => KeyValuePair.Create(setting.Name, (string?)setting.Value)))
            .Build();
        var options = new WebhookOptions { Cluster = "lab", ConnectTimeoutMs = LimitMs };
        section.Bind(options);
        _targets = new WebhookTargets(options, new(), new SystemNames(), Clock);
        _sender = new WebhookSender(
            options, _targets, new RouteSeal([new byte[32]]), Clock, NullLogger<WebhookSender>.Instance);
    }

    /// <summary>The sender's time.</summary>
    public SteppedClock Clock { get; } = new();

    /// <summary>Makes one attempt.</summary>
    /// <param name="url">The route's address.</param>
    /// <param name="isOnce">Whether the job is sent at most once.</param>
    /// <returns>What becomes of the job: <c>delivered</c>, <c>tried again</c>, <c>dead</c> or <c>unknown</c>.</returns>
    public async Task<string> SendAsync(string url, bool isOnce = false)
    {
        var number = Interlocked.Increment(ref _number);
        var link = new Link();
        _sender.Send(
            new SendRequest(
                GroupId.Of(new VNodeId(VNode)),
                new CommandNumber((number << 16) + 1),
                JobKey.Of("shop", "orders", $"order-{number}"),
                new CommandNumber(number << 16),
                1,
                isOnce ? DeliveryMode.AtMostOnce : DeliveryMode.AtLeastOnce,
                new Route { Key = RouteKey.Of("shop", "hook"), WebhookUrl = url, TimeoutMs = LimitMs },
                new UnixMs(1_800_000_000_000),
                new UnixMs(1_800_000_000_000),
                new JobContent { Meta = "{}"u8.ToArray() },
                Salt: 0),
            link);
        var result = await link.Ended.Task.WaitAsync(Patience, TestContext.Current.CancellationToken);
        TestContext.Current.TestOutputHelper?.WriteLine($"{url}: {result}");
        return result.Verdict switch
        {
            AttemptVerdict.Done => "delivered",
            AttemptVerdict.Never => "dead",
            // A node claims the job again at once.
            AttemptVerdict.NotSent => await SendAsync(url, isOnce),
            AttemptVerdict.Unknown when isOnce => "unknown",
            _ => "tried again",
        };
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _sender.Dispose();
        _targets.Dispose();
    }

    private sealed class Link : IAttemptLink
    {
        public TaskCompletionSource<AttemptResult> Ended { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<bool> MayWriteAsync() => Task.FromResult(true);

        public void OnEnded(AttemptResult result) => Ended.SetResult(result);

        public void OnClosed()
        {
            // The laboratory has no slots to free.
        }
    }
}
