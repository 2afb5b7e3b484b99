using System.Text;
using Microsoft.Extensions.Logging;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>A sender with a name server and a log that a test sees.</summary>
internal sealed class SenderBench : IDisposable, ILogger<WebhookSender>
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private readonly WebhookTargets _targets;
    private readonly List<string> _lines = [];

    public SenderBench(Action<WebhookOptions>? configure = null, TimeProvider? time = null)
    {
        var options = new WebhookOptions { Cluster = "test", AllowLoopback = true, ConnectTimeoutMs = 30_000 };
        configure?.Invoke(options);
        _targets = new WebhookTargets(options, Databases, Names, time ?? TimeProvider.System);
        Sender = new WebhookSender(options, _targets, Seal, time ?? TimeProvider.System, this);
    }

    public StubNames Names { get; } = new();

    /// <summary>The keys for the credentials of routes.</summary>
    public RouteSeal Seal { get; } = new([new byte[32]]);

    public WebhookSender Sender { get; }

    public DatabaseTable Databases { get; } = new();

    /// <summary>The lines of the log.</summary>
    public IReadOnlyList<string> Lines
    {
        get
        {
            lock (_lines)
            {
                return [.. _lines];
            }
        }
    }

    public static Route RouteTo(string url, string id = "hook") => new()
    {
        Key = RouteKey.Of("shop", id),
        WebhookUrl = url,
        TimeoutMs = 30_000,
    };

    public Task<AttemptResult> SendAsync(
        string url, string body = "{}", DeliveryMode mode = DeliveryMode.AtLeastOnce) =>
        SendAsync(RouteTo(url), body, mode);

    public Task<AttemptResult> SendAsync(
        Route route, string body = "{}", DeliveryMode mode = DeliveryMode.AtLeastOnce) =>
        Begin(route, body, mode).Ended.WaitAsync(Patience, TestContext.Current.CancellationToken);

    public OpenLink Begin(Route route, string body = "{}", DeliveryMode mode = DeliveryMode.AtLeastOnce)
    {
        var link = new OpenLink();
        Sender.Send(AttemptOf(route, body, mode), link);
        return link;
    }

    public static SendRequest AttemptOf(Route route, string body, DeliveryMode mode) => new(
        GroupId.Of(new VNodeId(3)),
        new CommandNumber(11 << 16),
        JobKey.Of("shop", "orders", "1"),
        new CommandNumber(10 << 16),
        1,
        mode,
        route,
        new UnixMs(1_800_000_000_000),
        new UnixMs(1_800_000_000_000),
        new JobContent { Meta = Encoding.UTF8.GetBytes(body) },
        Salt: 0);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        lock (_lines)
        {
            _lines.Add($"{logLevel}: {formatter(state, exception)}");
        }
    }

    public void Dispose()
    {
        Sender.Dispose();
        _targets.Dispose();
    }
}
