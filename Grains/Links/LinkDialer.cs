using System.Net;
using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Failures;

namespace TimeMachine.Grains.Links;

/// <summary>Keeps a link open to one process of another node, until the dialer is disposed of.</summary>
internal sealed partial class LinkDialer(string node, PeerLinkOptions options, TimeProvider time, ILogger log)
    : IDisposable
{
    /// <summary>After this number of failed or short-lived links in a row, the operator is warned once.</summary>
    private const int QuietFailuresMax = 3;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan UnreachablePauseMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);
    private readonly CancellationTokenSource _ending = new();
    private volatile OutboundLink? _link;
    private int _failureCount;

    public OutboundLink? Link => _link;

    /// <summary>Starts connecting to a silo's address in the background. <paramref name="askAsync"/> requests an offer
    /// from the node, and returns null if the node makes none at the moment.</summary>
    public void Start(IPAddress address, Func<Task<LinkOffer?>> askAsync)
    {
        var ending = _ending.Token;
        Task.Run(() => KeepAsync(address, askAsync, ending), ending).EndProcessOnFailure(ending);
    }

    public void Dispose()
    {
        _ending.Cancel();
        _ending.Dispose();
    }

    private async Task KeepAsync(IPAddress address, Func<Task<LinkOffer?>> askAsync, CancellationToken ending)
    {
        for (var pause = PauseMin; ; pause = 2 * pause < PauseMax ? 2 * pause : PauseMax)
        {
            var begun = time.GetTimestamp();
            try
            {
                if (await askAsync() is { } offer)
                {
                    var run = () => Run(address, offer, ending);
                    await Task.Factory.StartNew(run, ending, TaskCreationOptions.LongRunning, TaskScheduler.Default);
                }
            }
            catch (Exception error) when (error is not OutOfMemoryException && !ending.IsCancellationRequested)
            {
                // A request for an offer loses no messages, and shows when the network works again.
                if (pause > UnreachablePauseMax)
                {
                    pause = UnreachablePauseMax;
                }

                LogNoLink(node, error.Message);
            }

            // A link that fails soon after it opens loses messages, so the pause is reset only after a long-lived link.
            if (time.GetElapsedTime(begun) > PauseMax)
            {
                pause = PauseMin;
            }

            await Task.Delay(pause, time, ending);
        }
    }

    private void Run(IPAddress address, LinkOffer offer, CancellationToken ending)
    {
        Thread.CurrentThread.Name = "link writer";
        try
        {
            using var link = OutboundLink.Open(address, offer, options, time);
            using var closing = ending.Register(() => link.Close("One of the two nodes has stopped."));
            var openedAt = time.GetTimestamp();
            var level = _failureCount >= QuietFailuresMax ? LogLevel.Information : LogLevel.Debug;
            LogOpened(level, node);
            _link = link;
            link.Run();
            if (time.GetElapsedTime(openedAt) > PauseMax)
            {
                _failureCount = 0;
            }

            CountFailure(offer, link.WhyClosed);
        }
        catch (Exception error) when (LinkFaults.IsExpected(error))
        {
            CountFailure(offer, error.Message);
        }
        finally
        {
            _link = null;
        }
    }

    private void CountFailure(LinkOffer offer, string? reason)
    {
        var level = ++_failureCount == QuietFailuresMax ? LogLevel.Warning : LogLevel.Debug;
        LogFailed(level, offer.Port, node, reason);
    }

    [LoggerMessage("The peer link to {Node} is open.")]
    private partial void LogOpened(LogLevel level, string node);

    [LoggerMessage(LogLevel.Debug, "There is no peer link to {Node}: {Reason}")]
    private partial void LogNoLink(string node, string? reason);

    [LoggerMessage("The peer link to port {Port} of {Node} has failed ({Reason}). Messages use the silo port, which "
        + "needs more CPU. If a firewall blocks the port, set TimeMachine:Listen:LinkPort and allow it.")]
    private partial void LogFailed(LogLevel level, int port, string node, string? reason);
}
