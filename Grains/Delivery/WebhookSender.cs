using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery.Http;
using TimeMachine.Grains.Failures;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains.Delivery;

/// <summary>Sends each attempt as one request, in a single write to one socket. Connects first, then asks the node
/// whether the request may still be written, and reports the response's status.</summary>
public sealed partial class WebhookSender : IAttemptSender, IDisposable
{
    /// <summary>At-most-once jobs use only new connections. A recipient may close a used connection after any response;
    /// it would then be unknown whether the next request arrived, and such a job has no second attempt.</summary>
    private static readonly TimeSpan IdleMaxAtMostOnce = TimeSpan.FromTicks(-1);

    private static readonly TimeSpan IdleMaxAtLeastOnce = TimeSpan.FromSeconds(30);

    /// <summary>After a pause of this length, the pool's threads probably sleep.</summary>
    private static readonly TimeSpan LonePauseMin = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan WarningPause = TimeSpan.FromMinutes(1);

    private readonly WebhookOptions _options;
    private readonly TimeSpan _connectLimit;
    private readonly TimeProvider _time;
    private readonly ILogger<WebhookSender> _log;
    private readonly RequestWriter _writer;
    private readonly Connections _connections;
    private readonly ConditionalWeakTable<Route, RouteTarget> _routes = [];
    private readonly ConditionalWeakTable<Route, RouteTarget>.CreateValueCallback _parse;
    private long _lastSentAt;
    private long _warnedAt;

    /// <summary>Creates a sender with an empty connection pool.</summary>
    public WebhookSender(
        WebhookOptions options,
        WebhookTargets targets,
        RouteSeal seal,
        TimeProvider time,
        ILogger<WebhookSender> log)
    {
        ArgumentNullException.ThrowIfNull(seal);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(targets);
        _options = options;
        _time = time;
        _log = log;
        _connectLimit = TimeSpan.FromMilliseconds(options.ConnectTimeoutMs);
        _writer = new RequestWriter(options.Cluster, time);
        _connections = new Connections(targets, options.HasDescriptor, time);
        _parse = route => seal.Open(route) is { } open
            ? new RouteTarget(open, targets.Proxy)
            : new RouteTarget(route, AttemptError.RouteKeyMissing);
    }

    public void Send(in SendRequest attempt, IAttemptLink link)
    {
        var report = new AttemptReport(attempt, link, _time);
        var isLone = _time.GetElapsedTime(_lastSentAt) >= LonePauseMin;
        _lastSentAt = _time.GetTimestamp();
        if (isLone && _routes.TryGetValue(attempt.Route, out _))
        {
            // Taking an idle connection is cheaper than waking another thread, which would then wake this one.
            RunAsync(report).EndProcessOnFailure();
        }
        else
        {
            Task.Run(() => RunAsync(report)).EndProcessOnFailure();
        }
    }

    public void Dispose() => _connections.Dispose();

    private async Task RunAsync(AttemptReport report)
    {
        try
        {
            report.Start();
            await SendAsync(report).ConfigureAwait(false);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Without a report, the attempt's claim and slots would stay occupied until they time out.
            LogFault(report.Attempt.Route.Key, error);
            report.EndByFault();
        }
    }

    private async Task SendAsync(AttemptReport report)
    {
        var target = _routes.GetValue(report.Attempt.Route, _parse);
        var idleMax = report.Attempt.Mode == DeliveryMode.AtMostOnce ? IdleMaxAtMostOnce : IdleMaxAtLeastOnce;
        var taken = await _connections.TakeAsync(target, idleMax, _connectLimit).ConfigureAwait(false);
        if (taken.LacksDescriptor)
        {
            WarnOfDescriptors();
            report.EndNotSent();
            return;
        }

        if (taken.Connection is not { } connection)
        {
            report.EndUnconnected(taken);
            return;
        }

        if (!await report.MayWriteAsync().ConfigureAwait(false))
        {
            _connections.Return(target, connection);
            return;
        }

        if (!_connections.IsStillAllowed(target, connection))
        {
            connection.Dispose();
            report.EndNotSent();
            return;
        }

        await WriteAsync(target, connection, report).ConfigureAwait(false);
    }

    private void WarnOfDescriptors()
    {
        var last = Interlocked.Read(ref _warnedAt);
        var isDue = last == 0 || _time.GetElapsedTime(last) >= WarningPause;
        if (isDue && Interlocked.CompareExchange(ref _warnedAt, _time.GetTimestamp(), last) == last)
        {
            LogNoDescriptor();
        }
    }

    /// <summary>Writes the request at most once. If the connection is closed, the attempt ends.</summary>
    /// <remarks>
    /// Do not retry on a new connection here, as HTTP clients usually do. If the connection broke after the write, the
    /// recipient may have processed the request, so a retry could deliver an at-most-once job twice. If provably no
    /// byte arrived, a retry is still wrong: the node's permission to write holds only for the moment, and the node may
    /// lose its leadership while the sender connects. The next attempt asks for a new permission. WebhookSenderTests
    /// covers the first case: A_connection_that_breaks_is_told_and_nothing_is_written_again.
    /// </remarks>
    private async Task WriteAsync(RouteTarget target, Connection connection, AttemptReport report)
    {
        var wasUsed = connection.IsUsed;
        if (connection.IsOpen())
        {
            using var request = _writer.Write(report.Attempt, target, report.TraceHeader);
            var exchange = new Exchange(connection, target, _connections, _options.ResponseBytesMax);
            if (await exchange.TryRunAsync(request, report).ConfigureAwait(false))
            {
                return;
            }
        }
        else
        {
            connection.Dispose();
        }

        if (wasUsed)
        {
            report.EndNotSent();
        }
        else
        {
            target.HasResponded = false;
            var error = connection.MayBeRefused ? AttemptError.TlsHandshake : AttemptError.ConnectClosed;
            report.EndUnconnected(new ConnectResult(null, error));
        }
    }
}
