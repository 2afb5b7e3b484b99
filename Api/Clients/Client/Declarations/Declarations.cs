using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Applies the declarations of an application. It is thread-safe.</summary>
internal sealed partial class Declarations(
    IEnumerable<Declaration> all,
    TimeMachineClient client,
    JobTypes types,
    IOptions<TimeMachineOptions> options,
    ILogger<Declarations>? log = null) : IDisposable
{
    private readonly CancellationTokenSource _disposed = new();
    private readonly Lock _gate = new();
    private Task? _routes;

    /// <summary>Waits until the routes exist. Concurrent callers share one try. After a failure, the next caller starts
    /// another one, so a job need not wait for the host or for a pause.</summary>
    public Task WaitForRoutesAsync(CancellationToken token)
    {
        lock (_gate)
        {
            if (_routes is null or { IsFaulted: true })
            {
                _routes = ApplyAsync(all.Where(static one => one.RouteId is not null), _disposed.Token);
            }

            return _routes.WaitAsync(token);
        }
    }

    /// <summary>Waits for the routes on behalf of a request that was refused with E010.</summary>
    /// <returns>Null if the routes exist now. Otherwise the request fails with the returned error.</returns>
    public async Task<RequestError?> SupplyRoutesAsync(RequestError refusal, CancellationToken token)
    {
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

    /// <inheritdoc cref="Declaration.ApplyAsync" path="/exception"/>
    public async Task ApplyAllAsync(CancellationToken token)
    {
        await WaitForRoutesAsync(token).ConfigureAwait(false);
        await ApplyAsync(all.Where(static one => one.RouteId is null), token).ConfigureAwait(false);
    }

    public void Dispose()
    {
        _disposed.Cancel();
        _disposed.Dispose();
    }

    private async Task ApplyAsync(IEnumerable<Declaration> declarations, CancellationToken token)
    {
        foreach (var declared in declarations)
        {
            foreach (var warning in declared.WarningsOf(types))
            {
                client.Warnings.Note($"The {declared.Name}", warning);
            }

            var declaration = declared.WithTypes?.Invoke(types) ?? declared;
            if (!await declaration.ApplyAsync(client, options.Value, token).ConfigureAwait(false) && log is not null)
            {
                LogEnded(log, declaration.Name);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The {Name} was not created, because it has no time in the future.")]
    private static partial void LogEnded(ILogger logger, string name);
}
