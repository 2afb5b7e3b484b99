using TimeMachine.Api.Access;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints.Keys;

/// <summary>The operations on API keys.</summary>
internal sealed class KeyEndpoints(IGrainFactory grains, KeyRing keys)
{
    private IEnumerable<KeyResponse> OfSettings => keys.OfSettings.Select(key => new KeyResponse(
        "settings:" + key.Name, key.Name, key.Scopes.Select(scope => scope.ToString()), "settings", null, null));

    public void Map(RouteGroupBuilder api)
    {
        api.MapPost("/key", CreateAsync).WithName("createKey").RequireScope(ApiScope.ClusterAdmin);
        api.MapGet("/key", ListAsync).WithName("listKeys").RequireScope(ApiScope.ClusterRead);
        api.MapGet("/key/{id}", GetAsync).WithName("getKey").RequireScope(ApiScope.ClusterRead);
        api.MapDelete("/key/{id}", DeleteAsync).WithName("deleteKey").RequireScope(ApiScope.ClusterAdmin);
        api.MapGet("/whoami", WhoAmI).WithName("whoAmI").RequireScope(ApiScope.AnyKey);
    }

    /// <summary>Read the scopes of your key</summary>
    /// <remarks>Every valid key or token may send this request.</remarks>
    private static ApiResult<CallerResponse> WhoAmI(ApiCall call) => new(CallerResponse.Of(call.Caller));

    /// <summary>Create a key</summary>
    /// <remarks>The response contains the key, which is never shown again. Every node accepts it when the response
    /// arrives. The new key cannot have more scopes than yours, or expire later than your key.</remarks>
    /// <response code="201">The key was created.</response>
    [Body("""{"name":"swagger-1","scopes":["read:demo"]}""")]
    [Errors(ErrorCodes.ApiKeyExists, ErrorCodes.ApiKeysFull, ErrorCodes.StorageFull)]
    private async Task<ApiResult<CreatedKeyResponse>> CreateAsync(KeySpecRequest body, ApiCall call)
    {
        var spec = new ApiKeySpec { Name = body.Name!, Scopes = [.. body.Scopes ?? []], ExpiresAtMs = body.ExpiresAt };
        var refusal = KeyRules.Check(spec)
            ?? FindExcess(call.Caller, spec)
            ?? (OfSettings.Any(known => known.Name == spec.Name) ? Refusals.KeyExists : null);
        if (refusal is not null)
        {
            return refusal;
        }

        var reply = await grains.Keys().CreateAsync(spec);
        call.AuditedId = reply.Key?.Id;
        return new(new CreatedKeyResponse(reply.Key!, reply.Secret!), reply.Error, isNew: true);
    }

    /// <summary>List the keys</summary>
    /// <remarks>Shows the keys that the cluster stores, and those in the settings of the node that responds.</remarks>
    private async Task<ApiResult<KeysResponse>> ListAsync()
    {
        var page = await grains.Keys().ListAsync();
        return new(new KeysResponse(page.Keys.Select(KeyResponse.Of).Concat(OfSettings)), page.Error);
    }

    /// <summary>Read the scopes of a key</summary>
    /// <remarks>The key itself is never shown again.</remarks>
    [Errors(ErrorCodes.ApiKeyNotFound)]
    private async Task<ApiResult<KeyResponse>> GetAsync(string id)
    {
        if (OfSettings.FirstOrDefault(key => key.Id == id) is { } known)
        {
            return new(known);
        }

        var reply = await grains.Keys().GetAsync(id);
        return reply.Error ?? new ApiResult<KeyResponse>(KeyResponse.Of(reply.Key!));
    }

    /// <summary>Revoke a key</summary>
    /// <remarks>No node accepts the key when the response arrives. A key in the settings cannot be revoked by a
    /// request.</remarks>
    [Errors(ErrorCodes.ApiKeyNotFound, ErrorCodes.ApiKeyOfSettings)]
    private async Task<ApiResult<KeyDeletionResponse>> DeleteAsync(string id)
    {
        var error = OfSettings.Any(key => key.Id == id)
            ? Refusals.Of(ErrorCodes.ApiKeyOfSettings)
            : (await grains.Keys().DeleteAsync(id)).Error;
        return new(new KeyDeletionResponse("ok", id), error);
    }

    /// <summary>Refuses a key that would allow more, or last longer, than the key of its creator.</summary>
    private static ErrorReply? FindExcess(Caller caller, ApiKeySpec spec)
    {
        foreach (var scope in Caller.ScopesOf(spec.Scopes))
        {
            if (!caller.Allows(scope))
            {
                return caller.RefusalFor(scope);
            }
        }

        return caller.KeysExpireAtMs is { } endMs && (spec.ExpiresAtMs is not { } wantedMs || wantedMs > endMs)
            ? Refusals.KeyTooLong(endMs)
            : null;
    }
}
