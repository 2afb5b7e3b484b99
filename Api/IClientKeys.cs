using TimeMachine.Api.Access;

namespace TimeMachine.Api;

/// <summary>Looks up the API keys of Orleans clients.</summary>
public interface IClientKeys
{
    /// <summary>Returns what a client may do, or why it may not connect.</summary>
    /// <param name="key">The client's API key; null if it sent none.</param>
    public ValueTask<ClientKey> FindClientAsync(string? key);
}
