using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>Keeps the <see cref="QueueProgress"/> of each recipient that has recently responded slowly.</summary>
/// <remarks>A recipient is a scheme, host and port. All routes to it, and all nodes, may fill the same queue. Only the
/// log tells this node about the other nodes' requests, so the responses are read from the applied entries.</remarks>
internal sealed class RecipientResponses(RouteTable routes)
{
    private readonly Dictionary<string, QueueProgress> _recipients = new(StringComparer.OrdinalIgnoreCase);
    private MonoMs _pruneAt;

    public void OnApplied(ReadOnlySpan<JobEffect> effects, MonoMs now)
    {
        foreach (ref readonly var effect in effects)
        {
            if (effect.ResponseMs > 0 && routes.TryGet(effect.Route, out var route)
                && QueueProgress.Counts(effect.ResponseMs, route.TimeoutMs))
            {
                Prune(now);
                ProgressOf(RecipientOf(route)).OnResponse(effect.ResponseMs, route.TimeoutMs, now);
            }
        }
    }

    /// <inheritdoc cref="QueueProgress.LastMovedAt"/>
    public MonoMs? LastMovedAt(Route route, MonoMs writtenAt) =>
        _recipients.GetValueOrDefault(RecipientOf(route))?.LastMovedAt(writtenAt);

    private static string RecipientOf(Route route)
    {
        var url = route.WebhookUrl;
        var hostStart = Math.Min(url.Length, url.IndexOf(':', StringComparison.Ordinal) + "://".Length);
        var hostLength = url.AsSpan(hostStart).IndexOfAny('/', '?');
        return hostLength < 0 ? url : url[..(hostStart + hostLength)];
    }

    private QueueProgress ProgressOf(string recipient)
    {
        if (!_recipients.TryGetValue(recipient, out var progress))
        {
            progress = new QueueProgress();
            _recipients.Add(recipient, progress);
        }

        return progress;
    }

    private void Prune(MonoMs now)
    {
        if (now < _pruneAt)
        {
            return;
        }

        _pruneAt = now + RouteLimits.TimeoutMsMax;
        foreach (var (recipient, progress) in _recipients)
        {
            if (now - progress.RespondedAt >= RouteLimits.TimeoutMsMax)
            {
                _recipients.Remove(recipient);
            }
        }
    }
}
