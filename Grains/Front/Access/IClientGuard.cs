namespace TimeMachine.Grains.Front;

/// <summary>Knows the keys of the connected Orleans clients. If a host registers none, clients may make all calls of
/// the contract.</summary>
public interface IClientGuard
{
    /// <summary>Returns the name of a client's key; null if the client is not connected to this node.</summary>
    public string? FindKeyName(GrainId? client);

    /// <summary>Runs a client's call of the contract, or sets a refusal as its result.</summary>
    public Task InvokeAsync(IIncomingGrainCallContext context);
}
