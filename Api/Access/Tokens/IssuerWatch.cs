namespace TimeMachine.Api.Access.Tokens;

/// <summary>Reads one issuer's keys at intervals and on demand. The last keys stay in use while it is down.</summary>
/// <remarks>The library's ConfigurationManager reads in the background only, so it would refuse the first tokens of a
/// new key.</remarks>
internal sealed partial class IssuerWatch(SignInOptions options, TimeProvider clock, ILogger<IssuerWatch> log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    /// <summary>The least time between two readings, so that clients cannot make a node flood the issuer.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private volatile Reading _next = new();
    private volatile IssuerDocument? _document;
    private volatile IReadOnlyList<string> _endpoints = [];
    private volatile bool _isDown;
    private string? _loggedCause;
    private long _loggedAt;

    /// <summary>The last successful reading; null before the first.</summary>
    public IssuerDocument? Document => _document;

    /// <summary>The addresses that the console calls, from the last discovery document that was read.</summary>
    public IReadOnlyList<string> Endpoints => _endpoints;

    public SignInOptions Options => options;

    public ClaimMap Claims { get; } = new(options);

    /// <summary>The issuer's name as its tokens spell it.</summary>
    public string Issuer => _document?.Issuer ?? options.Issuer;

    /// <summary>Waits for a reading that begins after this call.</summary>
    /// <returns>Null if it fails, and at once if the last one has failed.</returns>
    public async Task<IssuerDocument?> ReadAgainAsync()
    {
        var next = _next;
        next.Wanted.TrySetResult();
        return _isDown ? null : await next.Done.Task.WaitAsync(CancellationToken.None);
    }

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var reading = _next;
            _next = new Reading();
            reading.Done.SetResult(await TryReadAsync(stoppingToken));
            await Task.Delay(Pause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _next.Wanted.Task.WaitAsync(_isDown ? Pause : Interval, clock, stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _next.Done.SetResult(null);
    }

    private async Task<IssuerDocument?> TryReadAsync(CancellationToken stop)
    {
        try
        {
            var isNews = _isDown || _document is null;
            var document = await IssuerDocument.ReadAsync(options, stop);
            TakeDescription(document);
            _document = document;
            _isDown = false;
            LogRead(isNews ? LogLevel.Information : LogLevel.Debug, options.Issuer);
            return _document;
        }
        // Whatever the issuer sends, the process must go on serving API keys.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            _isDown = true;
            var cause = error is OperationCanceledException ? error : error.GetBaseException();
            var isNews = !stop.IsCancellationRequested && TakeWarning(cause.Message);
            LogUnread(isNews ? LogLevel.Warning : LogLevel.Debug, options.Issuer, cause.Message);
            return null;
        }
    }

    private void TakeDescription(IssuerDocument document)
    {
        if (document.DescriptionFailure is { } cause)
        {
            var level = TakeWarning(cause) ? LogLevel.Warning : LogLevel.Debug;
            LogUndescribed(level, options.Issuer, cause);
            return;
        }

        _endpoints = document.Endpoints;
        _loggedCause = null;
    }

    /// <summary>Returns whether to log a cause as a warning. All issuers share the log's rate limit, so repeated
    /// warnings about one would hide those about another.</summary>
    private bool TakeWarning(string cause)
    {
        if (cause == _loggedCause && clock.GetElapsedTime(_loggedAt) < Interval)
        {
            return false;
        }

        _loggedCause = cause;
        _loggedAt = clock.GetTimestamp();
        return true;
    }

    [LoggerMessage(Message = "The keys of the issuer {Issuer} were read")]
    private partial void LogRead(LogLevel level, string issuer);

    [LoggerMessage(Message = "The keys of the issuer {Issuer} cannot be read: {Cause}")]
    private partial void LogUnread(LogLevel level, string issuer, string cause);

    [LoggerMessage(Message = "The document of the issuer {Issuer} cannot be read, but its tokens work: {Cause}")]
    private partial void LogUndescribed(LogLevel level, string issuer, string cause);

    private sealed class Reading
    {
        public TaskCompletionSource Wanted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<IssuerDocument?> Done { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
