using System.Collections.Concurrent;
using System.Net;
using TimeMachine.Api.Connections;

namespace TimeMachine.Api.Access;

/// <summary>Limits the wrong keys of each client address: a burst of <see cref="AtOnceMax"/>, then one a second.
/// </summary>
internal sealed class WrongKeys(TimeProvider clock)
{
    public const int AtOnceMax = 20;

    private const int KeyMs = 1_000;

    /// <summary>At this number of addresses, all are forgotten. That never refuses a client.</summary>
    private const int EntriesMax = 10_000;

    private readonly ConcurrentDictionary<IPAddress, long> _busyUntilMs = new();
    private readonly ConcurrentDictionary<(IPAddress Address, string Key), bool> _known = new();

    private long NowMs => (long)clock.GetElapsedTime(0).TotalMilliseconds;

    public bool IsSlowed(IPAddress address) =>
        _busyUntilMs.TryGetValue(ClientNetwork.Of(address), out var untilMs)
        && untilMs - NowMs > (AtOnceMax - 1) * KeyMs;

    /// <summary>Whether a key was accepted from an address before. Such a key is not slowed down by other clients at
    /// the same address.</summary>
    public bool IsKnown(IPAddress address, string key) => _known.ContainsKey((ClientNetwork.Of(address), key));

    public void OnWrong(IPAddress address)
    {
        if (_busyUntilMs.Count >= EntriesMax)
        {
            _busyUntilMs.Clear();
        }

        var nowMs = NowMs;
        _busyUntilMs.AddOrUpdate(
            ClientNetwork.Of(address), nowMs + KeyMs, (_, untilMs) => Math.Max(untilMs, nowMs) + KeyMs);
    }

    public void OnAccepted(IPAddress address, string key)
    {
        var entry = (ClientNetwork.Of(address), key);
        if (_known.ContainsKey(entry))
        {
            return;
        }

        if (_known.Count >= EntriesMax)
        {
            _known.Clear();
        }

        _known[entry] = true;
    }
}
