using System.Collections.Immutable;
using TimeMachine.Api.Access;
using KeyGroup = System.Collections.Generic.Dictionary<
    (System.UInt128 Low, System.UInt128 High), TimeMachine.Grains.Interfaces.StoredKey>;

namespace TimeMachine.Api.Hosting;

/// <summary>Provides the stored keys in the separate process. Fetches their changes on demand, at most once a second.
/// </summary>
internal sealed partial class ClusterKeys(IGrainFactory grains, TimeProvider clock, ILogger<ClusterKeys> log)
    : IKeySource, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(1);

    /// <summary>How long the last keys stay valid while the cluster does not respond.</summary>
    private static readonly TimeSpan TrustedFor = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _one = new(1, 1);
    private volatile Answer? _latest;
    private long _triedAt;
    private bool _hasTried;
    private bool _isAway;

    public async ValueTask<StoredKeys?> FindAsync(byte[] sha256)
    {
        if (_latest is { } fresh && clock.GetElapsedTime(fresh.AskedAt) < FreshFor)
        {
            return Find(fresh, sha256);
        }

        await _one.WaitAsync();
        try
        {
            // Waiting requests share the last result, even a failure.
            if (!_hasTried || clock.GetElapsedTime(_triedAt) >= FreshFor)
            {
                await AskAsync();
                _triedAt = clock.GetTimestamp();
                _hasTried = true;
            }
        }
        finally
        {
            _one.Release();
        }

        return _latest is { } last && clock.GetElapsedTime(last.AskedAt) < TrustedFor ? Find(last, sha256) : null;
    }

    public void Dispose() => _one.Dispose();

    private StoredKeys Find(Answer answer, byte[] sha256) => new()
    {
        Keys = answer.Groups[sha256[0]].TryGetValue(KeyRing.KeyOf(sha256), out var key) ? [key] : [],
        NowMs = answer.NowMs + (long)clock.GetElapsedTime(answer.AskedAt).TotalMilliseconds,
    };

    private async Task AskAsync()
    {
        var askedAt = clock.GetTimestamp();
        try
        {
            var known = _latest is { Digests.IsDefaultOrEmpty: false } last ? last : null;
            var read = known is null
                ? grains.Keys().ReadHashesAsync()
                : grains.Keys().ReadChangedHashesAsync(known.Digests);
            var keys = (await read.WaitAsync(Patience, clock)).OrThrow();
            _latest = new Answer(Merge(known, keys), keys.Digests, keys.NowMs, askedAt);
            _isAway = false;
        }
        // After any failure, the last keys stay valid for a while, and the next request retries.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            if (!_isAway)
            {
                LogNotRead(error);
            }

            _isAway = true;
        }
    }

    /// <summary>Replaces the groups whose digests have changed. The cluster never stores a hash twice.</summary>
    private static KeyGroup[] Merge(Answer? known, StoredKeys reply)
    {
        var sent = reply.Keys.ToLookup(static key => (int)key.Sha256[0]);
        var groups = new KeyGroup[byte.MaxValue + 1];
        for (var group = 0; group < groups.Length; group++)
        {
            groups[group] = known is not null && known.Digests[group] == reply.Digests[group]
                ? known.Groups[group]
                : sent[group].ToDictionary(static key => KeyRing.KeyOf(key.Sha256.AsSpan()));
        }

        return groups;
    }

    private sealed record Answer(KeyGroup[] Groups, ImmutableArray<long> Digests, long NowMs, long AskedAt);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The stored API keys cannot be read at the moment.")]
    private partial void LogNotRead(Exception error);
}
