namespace TimeMachine.Client;

/// <summary>Keeps the token of a provider, and renews it when half of its time is over. Thread-safe.</summary>
internal sealed class TokenCache(Func<CancellationToken, Task<string>> provider, TimeProvider time) : IDisposable
{
    /// <summary>The least time between two renewals. Only the first refusal of a token skips it.</summary>
    private const double PauseSeconds = 1;

    /// <summary>A token without a known expiry is renewed after this time.</summary>
    private const double RecheckSeconds = 60;

    /// <summary>A try may wait twice, and must still arrive while the cluster remembers its idempotency key.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ProviderMax = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _disposed = new();
    private readonly long _begun = time.GetTimestamp();
    private Task<Result>? _renewal;
    private string? _token;
    private double _renewAt;
    private double _expiresAt;

    /// <summary>Until this time, callers get the result of the last renewal.</summary>
    private double _sharedUntil;

    private double NowSeconds => time.GetElapsedTime(_begun).TotalSeconds;

    /// <summary>Whether a request has succeeded. A later refusal is then no mistake in the settings.</summary>
    public bool WasAccepted { get; set; }

    /// <summary>Returns a token. It waits for the provider only if it has none that can be used.</summary>
    /// <param name="refused">The token that a node has just refused; null for none.</param>
    /// <param name="cancellationToken">Ends the wait, but not the renewal.</param>
    public async ValueTask<Result> GetAsync(string? refused, CancellationToken cancellationToken)
    {
        Task<Result> renewal;
        lock (_gate)
        {
            var now = NowSeconds;
            var isUsable = _token != refused && now < _expiresAt;
            if ((!isUsable || now >= _renewAt) && now >= _sharedUntil)
            {
                StartRenewal(isAfterRefusal: refused is not null);
            }

            if (isUsable)
            {
                return new Result(_token, Problem: null);
            }

            renewal = _renewal!;
        }

        try
        {
            return await renewal.WaitAsync(WaitMax, time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return NoneWithin(WaitMax);
        }
    }

    /// <summary>Cancels an open renewal. The source has no timer, and late callers still read it.</summary>
    public void Dispose() => _disposed.Cancel();

    private static Result NoneWithin(TimeSpan limit) =>
        new(Token: null, $"The token provider has not responded within {limit.TotalSeconds} s.");

    /// <summary>The renewal belongs to no single caller, so it must not inherit a caller's trace or context.</summary>
    private void StartRenewal(bool isAfterRefusal)
    {
        ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(HttpClient));
        _sharedUntil = double.PositiveInfinity;
        using (ExecutionContext.SuppressFlow())
        {
            _renewal = Task.Run(() => RenewAsync(isAfterRefusal));
        }
    }

    private async Task<Result> RenewAsync(bool isAfterRefusal)
    {
        var result = await AskAsync().ConfigureAwait(false);
        lock (_gate)
        {
            _sharedUntil = isAfterRefusal || result.Token is null ? NowSeconds + PauseSeconds : 0;
            if (result.Token is not null)
            {
                Keep(result.Token);
            }
        }

        return result;
    }

    /// <summary>If a token seems expired on arrival, this machine's clock may be wrong. So a node decides.</summary>
    private void Keep(string token)
    {
        var secondsLeft = AccessToken.SecondsLeft(token, time.GetUtcNow()) ?? 0;
        _token = token;
        _expiresAt = secondsLeft > 0 ? NowSeconds + secondsLeft : double.PositiveInfinity;
        _renewAt = NowSeconds + (secondsLeft > 0 ? Math.Max(secondsLeft / 2, PauseSeconds) : RecheckSeconds);
    }

    private async Task<Result> AskAsync()
    {
        using var timeout = new CancellationTokenSource(ProviderMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _disposed.Token);
        var stop = either.Token;
        try
        {
            // The provider may block its thread, or ignore the cancellation.
            var text = await Task.Run(() => provider(stop), stop).WaitAsync(stop).ConfigureAwait(false);
            return AccessToken.Find(text) is { } token
                ? new Result(token, Problem: null)
                : new Result(Token: null, "The token provider must return only the text of one token, up to 16 KiB.");
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return NoneWithin(ProviderMax);
        }
        // The provider may throw anything. Only the text is passed on, because the exception may hold secrets.
        catch (Exception error)
        {
            return new Result(Token: null, AccessToken.Redact(ErrorText.Of(error)));
        }
    }

    /// <summary>Either a token, or the reason why there is none.</summary>
    internal readonly record struct Result(string? Token, string? Problem);
}
