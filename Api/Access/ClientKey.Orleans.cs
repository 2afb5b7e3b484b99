using Orleans.Serialization.Invocation;

namespace TimeMachine.Api.Access;

/// <content>Authorizes grain calls.</content>
public sealed partial class ClientKey
{
    /// <summary>Runs a call of the contract if the key has its scopes. Otherwise the reply is a refusal.</summary>
    public Task InvokeAsync(IIncomingGrainCallContext call)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (call.Request.GetInterfaceType() == typeof(IRestGrain))
        {
            return InvokeAsCurrentAsync(call);
        }

        NameStarter(call.Request);
        return IsUnlimited && _match.Caller!.ExpiresAtMs is null
            ? call.Invoke()
            : GrainScopes.InvokeAsync(_match.Caller!, call);
    }

    /// <summary>The REST operation checks the scopes itself.</summary>
    private async Task InvokeAsCurrentAsync(IIncomingGrainCallContext call)
    {
        Current.Value = this;
        await call.Invoke();
    }

    /// <summary>A client with all scopes may name another caller as an operation's starter, as a separate REST process
    /// does.</summary>
    private void NameStarter(IInvokable request)
    {
        if (request.GetInterfaceType() == typeof(IBulkGrain) && request.GetArgumentCount() > 0
            && request.GetArgument(0) is BulkSpec operation && (operation.StartedBy is null || !IsUnlimited))
        {
            request.SetArgument(0, operation with { StartedBy = _match.Caller!.StarterName });
        }
    }
}
