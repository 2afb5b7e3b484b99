namespace TimeMachine.Core.Triggering;

/// <summary>Remembers when a recipient has responded to requests that had waited. A request that is queued
/// behind them does not hang, so its timeout starts again with each such response.</summary>
/// <remarks>No limit on open requests can replace this. Until the first response, a burst of slow jobs looks like one
/// of quick jobs, or like lanes that hang, and by then all of it may have been sent.
/// <para>A response counts for the requests that have been open for at most twice as long as its own, because queues
/// are not strictly in order. Quick responses therefore do not keep a hanging request open.</para></remarks>
internal sealed class QueueProgress
{
    /// <summary>A part of the timeout. Quicker responses are ignored, and so are those that follow another one sooner
    /// and count for no further request. This bounds the list.</summary>
    private const int TimeoutDivisor = 32;

    /// <summary>Each response counts for the requests written since a time. Both times ascend.</summary>
    private readonly List<(MonoMs WrittenSince, MonoMs At)> _responses = [];

    /// <summary>The recipient's routes may have different timeouts, and the longest needs the oldest responses.
    /// </summary>
    private int _timeoutMsMax;

    public MonoMs RespondedAt => _responses[^1].At;

    public static bool Counts(int durationMs, int timeoutMs) => durationMs > timeoutMs / TimeoutDivisor;

    /// <summary>Notes a response that <see cref="Counts"/>.</summary>
    public void OnResponse(int durationMs, int timeoutMs, MonoMs now)
    {
        var writtenSince = now - (2L * durationMs);
        while (_responses.Count > 0 && _responses[^1].WrittenSince >= writtenSince)
        {
            _responses.RemoveAt(_responses.Count - 1);
        }

        _timeoutMsMax = Math.Max(_timeoutMsMax, timeoutMs);
        while (_responses.Count > 0 && now - _responses[0].At >= _timeoutMsMax)
        {
            _responses.RemoveAt(0);
        }

        if (_responses.Count == 0 || now - _responses[^1].At > timeoutMs / TimeoutDivisor)
        {
            _responses.Add((writtenSince, now));
        }
    }

    /// <summary>Returns when the queue has last moved for a request; null if it has not moved since the write.
    /// </summary>
    public MonoMs? LastMovedAt(MonoMs writtenAt)
    {
        var index = _responses.FindLastIndex(response => response.WrittenSince <= writtenAt);
        return index >= 0 && _responses[index].At > writtenAt ? _responses[index].At : null;
    }
}
