using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Applies the declarations of an application, and keeps them in force. It is thread-safe.</summary>
/// <remarks>The model is in docs/adr/0070-a-record-of-declarations.md.</remarks>
internal sealed class Declarations(
    IEnumerable<Declaration> all,
    TimeMachineClient client,
    JobTypes types,
    IOptions<TimeMachineOptions> options,
    IServiceProvider services) : IAsyncDisposable, IDisposable
{
    /// <summary>An unreachable cluster delays a stop by at most this time.</summary>
    private static readonly TimeSpan LeaveWait = TimeSpan.FromSeconds(2);

    private readonly string _hostName = services.GetService<IHostEnvironment>()?.ApplicationName
        ?? Assembly.GetEntryAssembly()?.GetName().Name ?? "";

    private readonly TaskCompletionSource _applied = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _disposed = new();
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Lock _gate = new();
    private DeclarationContext? _context;
    private Rounds? _rounds;
    private Task? _routes;
    private volatile bool _hasLeft;

    /// <summary>Whether the application declares anything.</summary>
    public bool HasAny => all.Any();

    /// <summary>Completes when all declarations have been applied once.</summary>
    public Task Applied => HasAny ? _applied.Task : Task.CompletedTask;

    /// <summary>Whether this instance declares and removes anything.</summary>
    public bool IsOn => options.Value.RunsJobs;

    /// <summary>The time from one round to the next.</summary>
    public TimeSpan Pause => _rounds?.Pause ?? Rounds.UsualPause;

    /// <inheritdoc cref="DeclarationContext.FormerRoutes"/>
    public IReadOnlyList<string> FormerRoutes => _context?.FormerRoutes ?? [];

    public bool IsDisposed => _disposed.IsCancellationRequested;

    public ILogger Log { get; } = services.GetService<ILogger<Declarations>>() ?? NullLogger<Declarations>.Instance;

    private IEnumerable<DeclaredKey> TypesAndSchedules =>
        all.Where(static one => one.IsOfJobType || !one.Key.IsRoute).Select(static one => one.Key);

    private DeclarationContext Context
    {
        get
        {
            lock (_gate)
            {
                return _context ??= new(
                    client, WantedState.AllOf(all, types, options.Value), options.Value.Application, _hostName);
            }
        }
    }

    /// <summary>Waits until the routes exist. Concurrent callers share one try. After a failure, the next caller starts
    /// another one, so a job need not wait for the host or for a pause.</summary>
    public Task WaitForRoutesAsync(CancellationToken token)
    {
        lock (_gate)
        {
            if (_routes is null or { IsFaulted: true })
            {
                _routes = ApplyAsync(routes: true, _disposed.Token);
            }

            return _routes.WaitAsync(token);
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
        await WaitForRoutesAsync(token).ConfigureAwait(false);
        await ApplyAsync(routes: false, token).ConfigureAwait(false);
        _applied.TrySetResult();
    }

    /// <summary>Reads the record. Then it removes what no running code declares, and applies again what code that has
    /// gone has changed. Only a started application may call this.</summary>
    /// <param name="pause">The time since the previous round, or since the last failed one.</param>
    /// <param name="token">Cancels the round.</param>
    /// <returns>False if the record cannot be kept.</returns>
    /// <exception cref="TimeMachineException">A later round may succeed.</exception>
    public async Task<bool> RunRoundAsync(TimeSpan pause, CancellationToken token)
    {
        var hasSucceeded = true;
        await InTurnAsync(RunAsync, token).ConfigureAwait(false);
        return hasSucceeded;

        async Task RunAsync(DeclarationContext context)
        {
            _rounds ??= new(context, Log);
            hasSucceeded = _hasLeft || await _rounds.TryRunAsync(pause, token).ConfigureAwait(false);
        }
    }

    /// <summary>Returns whether the record of another application in the database declares a route.</summary>
    /// <exception cref="NoRecordException">The records cannot be read.</exception>
    public async Task<bool> IsDeclaredByOthersAsync(string route, CancellationToken token)
    {
        var others = await Context.Store.ReadOthersAsync(token).ConfigureAwait(false);
        return others.Values.Any(other => other.Find(DeclaredKey.OfRoute(route)) is { State: EntryState.Declared });
    }

    /// <summary>Tells the other instances that this one has stopped. If that fails, they find it out later.</summary>
    public async Task LeaveAsync(CancellationToken token)
    {
        var hasLeft = _hasLeft;
        _hasLeft = true;
        try
        {
            if (!hasLeft && _context is { HasJoined: true })
            {
                await InTurnAsync(UnlistAsync, token).ConfigureAwait(false);
            }
        }
        catch (Exception error)
            when (error is TimeMachineException or NoRecordException or OperationCanceledException
                or ObjectDisposedException)
        {
            DeclarationWatch.LogFailed(Log, LogLevel.Debug, error);
        }

        async Task UnlistAsync(DeclarationContext context)
        {
            await context.Store.ReadAsync(token).ConfigureAwait(false);
            if (context.Store.Exists)
            {
                await context.Store.UpdateAsync(context.Presence.Leave, token).ConfigureAwait(false);
            }
        }
    }

    public async Task LeaveSoonAsync()
    {
        using var patience = new CancellationTokenSource(LeaveWait);
        await LeaveAsync(patience.Token).ConfigureAwait(false);
    }

    /// <summary>A test server runs no rounds, so it says which of its earlier applications this one replaces. One that
    /// still exists and has no job type or schedule in common is another application.</summary>
    public void Succeed(Declarations earlier)
    {
        if (IsOn && earlier != this && earlier._context?.Presence is { } presence
            && (earlier.IsDisposed || earlier.TypesAndSchedules.Intersect(TypesAndSchedules).Any()))
        {
            Context.Presence.Ended.Add(presence.InstanceId);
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

    private async Task InTurnAsync(Func<DeclarationContext, Task> work, CancellationToken token)
    {
        if (!IsOn)
        {
            return;
        }

        client.Connection.Gate?.BeginDeclaring();
        await _turn.WaitAsync(token).ConfigureAwait(false);
        try
        {
            await work(Context).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    private Task ApplyAsync(bool routes, CancellationToken token) => InTurnAsync(
        async context =>
        {
            foreach (var declared in all.Where(one => one.Key.IsRoute == routes))
            {
                foreach (var warning in declared.WarningsOf())
                {
                    client.Warnings.Note($"The {declared.Name}", warning);
                }
            }

            var wanted = context.Wanted.FindAll(one => one.Key.IsRoute == routes);
            foreach (var one in wanted.Where(static one => one.Declaration.CheckAsync is not null))
            {
                await ExplainAsync(one, () => one.Declaration.CheckAsync!(client, token)).ConfigureAwait(false);
            }

            if (wanted.Count > 0)
            {
                await ExplainAsync(wanted[0], () => ApplyAsync(wanted, token)).ConfigureAwait(false);
            }
        },
        token);

    private async Task ApplyAsync(List<WantedState> wanted, CancellationToken token)
    {
        try
        {
            await new DeclarationPass(Context, hasStarted: false).RunAsync(wanted, token).ConfigureAwait(false);
        }
        catch (NoRecordException failure)
        {
            foreach (var one in wanted)
            {
                await ExplainAsync(one, () => Context.Requests.SetAsync(one, token)).ConfigureAwait(false);
            }

            Context.WarnOfNoRecord(failure);
        }
    }

    private async Task ExplainAsync(WantedState wanted, Func<Task> call)
    {
        try
        {
            await call().ConfigureAwait(false);
        }
        catch (TimeMachineException failure) when (!DeclaredRequests.IsExplained(failure))
        {
            throw Context.Requests.Explain(wanted.Key, failure);
        }
    }
}
