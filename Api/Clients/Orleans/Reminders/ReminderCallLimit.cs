using Microsoft.Extensions.Options;

namespace TimeMachine.Orleans;

/// <summary>Gives a call of the provider the time that a single request may take, however many requests it needs. So
/// the grain fails with our error before its caller gets Orleans' timeout.</summary>
internal sealed class ReminderCallLimit(TimeMachineClient client, IOptions<TimeMachineOptions> options)
{
    private readonly TimeSpan _limit = options.Value.RetryFor + options.Value.TryTimeout;

    public Task RunAsync(Func<CancellationToken, Task> call, CancellationToken token) => RunAsync(
        async limited =>
        {
            await call(limited).ConfigureAwait(false);
            return true;
        },
        token);

    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken token)
    {
        // The start of a local node has its own limit.
        if (client.Connection.Gate is { IsOpen: false } gate)
        {
            await gate.WaitAsync(token).ConfigureAwait(false);
        }

        using var timeout = new CancellationTokenSource(_limit, client.Connection.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        try
        {
            return await call(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested && !token.IsCancellationRequested)
        {
            throw new TimeMachineException(new RequestError
            {
                Message = $"The cluster has not completed the requests for a reminder within {_limit.TotalSeconds} s.",
                MayHaveTakenEffect = true,
            });
        }
    }
}
