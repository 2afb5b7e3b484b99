using TimeMachine.Api.Access;

namespace TimeMachine.Api.Hosting;

/// <summary>Provides the stored keys in the separate process. Fetches them on demand, at most once a second.</summary>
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
        Keys = answer.ByHash.TryGetValue(KeyRing.KeyOf(sha256), out var key) ? [key] : [],
        NowMs = answer.Keys.NowMs + (long)clock.GetElapsedTime(answer.AskedAt).TotalMilliseconds,
    };

    private async Task AskAsync()
    {
        var askedAt = clock.GetTimestamp();
        try
        {
            var keys = await grains.Keys().ReadHashesAsync().WaitAsync(Patience, clock);
            _latest = new Answer(keys.OrThrow(), askedAt);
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

    private sealed record Answer(StoredKeys Keys, long AskedAt)
    {
        /// <summary>The cluster never stores a hash twice.</summary>
        public Dictionary<(UInt128 Low, UInt128 High), StoredKey> ByHash { get; } =
            Keys.Keys.ToDictionary(static key => KeyRing.KeyOf(key.Sha256.AsSpan()));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The stored API keys cannot be read at the moment.")]
    private partial void LogNotRead(Exception error);
}
