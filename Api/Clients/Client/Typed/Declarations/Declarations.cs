using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Declares an application at its start, repeats that while it runs, and says when it stops. The node decides
/// what to change. It is thread-safe.</summary>
internal sealed partial class Declarations : IAsyncDisposable, IDisposable
{
    /// <summary>An unreachable cluster delays a stop by at most this time.</summary>
    private static readonly TimeSpan LeaveWait = TimeSpan.FromSeconds(2);

    /// <summary>After a longer start, the instance declares again, because another version may have started.</summary>
    private static readonly TimeSpan SettledFor = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _applied = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _disposed = new();
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Lock _gate = new();
    private readonly List<RouteDeclaration> _routes;
    private readonly List<ScheduleDeclaration> _schedules;
    private readonly Dictionary<string, Type> _handled;
    private readonly TimeMachineClient _client;
    private readonly JobTypes _types;
    private readonly TimeMachineOptions _options;
    private readonly ApplicationCalls _calls;
    private readonly DateTimeOffset _registeredAt;
    private volatile DeclarationResult? _last;
    private Task? _routesApplied;
    private long? _settledAt;
    private bool _hasStarted;
    private volatile bool _hasLeft;

    /// <param name="services">The application's services.</param>
    /// <param name="registeredAt">The machine's time before a local node starts.</param>
    public Declarations(IServiceProvider services, DateTimeOffset registeredAt)
    {
        _routes = ImpliedRoute.AllOf(services.GetServices<Declaration>());
        _schedules = [.. services.GetServices<Declaration>().OfType<ScheduleDeclaration>()];
        _client = services.GetRequiredService<TimeMachineClient>();
        _types = services.GetRequiredService<JobTypes>();
        var handled = services.GetServices<HandledType>().Select(static type => type.DataType).ToHashSet();
        _handled = _types.All.Where(type => type.Collection == type.Route && handled.Contains(type.DataType))
            .ToDictionary(static type => type.Route, static type => type.DataType);
        _options = services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;
        _registeredAt = registeredAt;
        Log = services.GetService<ILogger<Declarations>>() ?? NullLogger<Declarations>.Instance;
        Identity = new(_options.Application, services.GetService<IHostEnvironment>()?.ApplicationName);
        _calls = new(_client, Identity, change => LogChange(Log, change));
    }

    public ApplicationIdentity Identity { get; }

    public IReadOnlyList<RouteDeclaration> Routes => _routes;

    /// <summary>Whether the application declares anything.</summary>
    public bool HasAny => _routes.Count + _schedules.Count > 0;

    /// <summary>Completes when all declarations have been applied once.</summary>
    public Task Applied => HasAny ? _applied.Task : Task.CompletedTask;

    /// <summary>Completes when a node has applied all declarations, or has said why it cannot do so now.</summary>
    public Task Answered => HasAny ? _answered.Task : Task.CompletedTask;

    /// <summary>Completes when a round has removed what the code lacks; null unless a host runs rounds.</summary>
    public TaskCompletionSource? FirstSuccess { get; set; }

    /// <summary>Whether a node may refuse the name of a job type, because another application has it.</summary>
    public bool ClaimsNames => _routes.Exists(route => route.JobType is not null || _handled.ContainsKey(route.Id));

    /// <summary>Why the last try to apply them has failed; null once they are applied.</summary>
    public TimeMachineException? Failure { get; private set; }

    /// <summary>Whether this instance declares and removes anything.</summary>
    public bool IsOn => _options.RunsJobs;

    /// <summary>The time from one round to the next.</summary>
    public TimeSpan Pause => TimeSpan.FromMilliseconds(_last?.NextInMs ?? 30_000);

    /// <summary>The recorded routes that no running code has declared at the last round.</summary>
    public IReadOnlyList<string> FormerRoutes => _last?.FormerRoutes ?? [];

    public bool IsDisposed => _disposed.IsCancellationRequested;

    public ILogger Log { get; }

    private IEnumerable<string> TypesAndSchedules => _routes.Where(static route => route.JobType is not null)
        .Concat<Declaration>(_schedules).Select(static one => one.Name);

    private ApplicationBody Body => field ??= new(Identity.Instance, "starting")
    {
        Version = Identity.Build,
        DefaultName = Identity.HasDefaultName,
        BeganAt = _registeredAt.ToUnixTimeMilliseconds(),
        Routes = _routes.ConvertAll(route => route.ToBody(_options, _handled.GetValueOrDefault(route.Id))),
        Schedules = _schedules.ConvertAll(schedule => schedule.ToBody(_types)),
    };

    /// <summary>Waits until the routes exist. Concurrent callers share one try. After a failure, the next caller starts
    /// another one, so a job need not wait for the host or for a pause.</summary>
    public Task WaitForRoutesAsync(CancellationToken token)
    {
        lock (_gate)
        {
            if (_routesApplied is null or { IsFaulted: true })
            {
                _routesApplied = InTurnAsync(() => ApplyRoutesAsync(_disposed.Token), _disposed.Token);
            }

            return _routesApplied.WaitAsync(token);
        }
    }

    /// <summary>Waits for the routes on behalf of a request that was refused with E010.</summary>
    /// <returns>Null if the routes exist now. Otherwise the request fails with the returned error.</returns>
    public async Task<RequestError?> SupplyRoutesAsync(RequestError refusal, CancellationToken token)
    {
        if (!IsOn)
        {
            const string Hint = "This instance declares no routes, because RunsJobs is false. Start one that does.";
            return refusal with { Message = $"{refusal.Message} {Hint}" };
        }

        try
        {
            await WaitForRoutesAsync(token).ConfigureAwait(false);
            return null;
        }
        catch (TimeMachineException failure)
        {
            return failure.Error;
        }
        catch (InvalidOperationException failure) when (failure.InnerException is TimeMachineException)
        {
            return refusal with { Message = $"{refusal.Message} {failure.Message}" };
        }
    }

    /// <summary>Creates what is missing, and sets the named fields.</summary>
    /// <exception cref="TimeMachineException">A later try may succeed.</exception>
    /// <exception cref="InvalidOperationException">The cluster has refused a declaration.</exception>
    public async Task ApplyAllAsync(CancellationToken token)
    {
        try
        {
            await InTurnAsync(() => CheckAndStartAsync(token), token).ConfigureAwait(false);
            Failure = null;
            _applied.TrySetResult();
            _answered.TrySetResult();
        }
        catch (TimeMachineException failure)
        {
            Failure = failure;
            if (failure.Code is not null)
            {
                _answered.TrySetResult();
            }

            throw;
        }
    }

    /// <summary>Lets the node remove what no running code declares, and apply again what code that has gone has
    /// changed. Only a started application may call this.</summary>
    /// <param name="pause">The time since the previous round; zero if that has failed.</param>
    /// <param name="token">Cancels the round.</param>
    /// <exception cref="TimeMachineException">A later round may succeed.</exception>
    public Task RunRoundAsync(TimeSpan pause, CancellationToken token) => InTurnAsync(
        async () =>
        {
            var isNeedless = !_hasStarted && _settledAt is { } at && _client.Time.GetElapsedTime(at) < SettledFor;
            if (!isNeedless && !_hasLeft)
            {
                var body = Body with
                {
                    Phase = _hasStarted ? "running" : "started",
                    Seen = _last?.Seen,
                    WaitedMs = (int)pause.TotalMilliseconds,
                };
                _last = await _calls.RenewAsync(body, wasSettled: _last?.Settled == true, token).ConfigureAwait(false);
            }

            _hasStarted = true;
        },
        token);

    /// <inheritdoc cref="ApplicationCalls.IsDeclaredByOthersAsync"/>
    public ValueTask<bool> IsDeclaredByOthersAsync(string route, CancellationToken token) =>
        _calls.IsDeclaredByOthersAsync(route, token);

    /// <summary>Tells the node that this instance has stopped. If that fails, the node finds it out later.</summary>
    public async Task LeaveAsync(CancellationToken token)
    {
        var hasLeft = _hasLeft;
        _hasLeft = true;
        try
        {
            if (!hasLeft && _last is not null)
            {
                await InTurnAsync(() => _calls.LeaveAsync(Identity.Instance, token), token).ConfigureAwait(false);
            }
        }
        catch (Exception error)
            when (error is TimeMachineException or OperationCanceledException or ObjectDisposedException)
        {
            DeclarationWatch.LogFailed(Log, LogLevel.Debug, error);
        }
    }

    public async Task LeaveSoonAsync()
    {
        using var patience = new CancellationTokenSource(LeaveWait);
        await LeaveAsync(patience.Token).ConfigureAwait(false);
    }

    /// <summary>A test server runs no rounds, so it says which of its earlier applications this one replaces. One that
    /// still exists and has no job type or schedule in common is another application.</summary>
    public async Task SucceedAsync(IEnumerable<Declarations> earlier)
    {
        Identity.HasDefaultName = false;
        foreach (var other in earlier.Where(other => IsOn && other != this && other._last is not null))
        {
            if (other.IsDisposed || other.TypesAndSchedules.Intersect(TypesAndSchedules).Any())
            {
                await _calls.LeaveAsync(other.Identity.Instance, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }

    /// <summary>A host whose start has failed is disposed of without a stop.</summary>
    public async ValueTask DisposeAsync()
    {
        Dispose();
        await LeaveSoonAsync().ConfigureAwait(false);
    }

    /// <summary>The source and the semaphore have no timers or handles, and a call may still use them.</summary>
    public void Dispose() => _disposed.Cancel();

    [LoggerMessage(LogLevel.Information, "{Change}")]
    private static partial void LogChange(ILogger logger, string change);

    private async Task CheckAndStartAsync(CancellationToken token)
    {
        foreach (var schedule in _schedules)
        {
            _client.Warnings.Note($"The {schedule.Name}", schedule.FindWarning());
            await schedule.CheckAsync(_client, _types, token).ConfigureAwait(false);
        }

        if (HasAny)
        {
            var result = await StartAsync("starting", token).ConfigureAwait(false);
            _settledAt = result.Settled ? _client.Time.GetTimestamp() : null;
        }
    }

    private async Task ApplyRoutesAsync(CancellationToken token)
    {
        try
        {
            await (_routes.Count == 0 || Applied.IsCompleted ? Task.CompletedTask : StartAsync("routes", token))
                .ConfigureAwait(false);
        }
        catch (TimeMachineException failure) when (ApplicationCalls.IsOfOlderLocalNode(failure))
        {
            await _calls.CreateRoutesAsync(Body.Routes!, token).ConfigureAwait(false);
        }
    }

    private async Task<DeclarationResult> StartAsync(string phase, CancellationToken token)
    {
        var all = _routes.Concat<Declaration>(_schedules).ToList();
        var subject = all[0].Name + (all.Count > 1 ? " and the other declarations" : "");
        var result = await _calls.StartAsync(Body with { Phase = phase }, subject, token).ConfigureAwait(false);
        _last = result;
        return result.Refused is [] ? result : throw ApplicationCalls.RefusalOf(result.Refused);
    }

    private async Task InTurnAsync(Func<Task> work, CancellationToken token)
    {
        if (!IsOn)
        {
            return;
        }

        _client.Connection.Gate?.BeginDeclaring();
        await _turn.WaitAsync(token).ConfigureAwait(false);
        try
        {
            await work().ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }
}
