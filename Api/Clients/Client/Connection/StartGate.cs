namespace TimeMachine.Client;

/// <summary>Makes the client's calls wait until the local node is up, and the application's declarations are
/// applied. It is thread-safe.</summary>
/// <remarks>Both waits have their own limit, so they do not count towards a call's <c>RetryFor</c>.</remarks>
internal sealed class StartGate
{
    private readonly AsyncLocal<bool> _isDeclaring = new();
    private volatile Task<string?>? _node;
    private volatile Task _declarations = Task.CompletedTask;

    /// <summary>Whether a host is starting the node, or has started it.</summary>
    public bool HasNode => _node is not null;

    /// <summary>Whether calls need not wait.</summary>
    public bool IsOpen => _node is null or { IsCompletedSuccessfully: true, Result: null } && _declarations.IsCompleted;

    /// <summary>Why the node cannot start; null if it is up, or still starts.</summary>
    public string? NodeFailure => _node is { IsCompletedSuccessfully: true, Result: var failure } ? failure : null;

    /// <param name="node">Ends with null, or with the reason why the node cannot start.</param>
    public void HoldForNode(Task<string?> node) => _node = node;

    /// <param name="declarations">Fails if the node refuses a declaration.</param>
    public void HoldForDeclarations(Task declarations) => _declarations = declarations;

    /// <summary>Exempts the current asynchronous method from the wait for the declarations.</summary>
    public void BeginDeclaring() => _isDeclaring.Value = true;

    /// <returns>Null, or the reason why the node cannot start.</returns>
    public Task<string?> WaitForNodeAsync(CancellationToken token) => _node!.WaitAsync(token);

    /// <exception cref="TimeMachineException">The node cannot start, or has refused a declaration.</exception>
    public async Task WaitAsync(CancellationToken token)
    {
        if (await WaitForNodeAsync(token).ConfigureAwait(false) is { } failure)
        {
            throw new TimeMachineException(new RequestError { Message = failure, IsFinal = true });
        }

        if (_isDeclaring.Value)
        {
            return;
        }

        try
        {
            await _declarations.WaitAsync(token).ConfigureAwait(false);
        }
        catch (Exception refusal) when (refusal is not OperationCanceledException)
        {
            var error = new RequestError { Message = refusal.Message, Cause = refusal, IsFinal = true };
            throw new TimeMachineException(error);
        }
    }
}
