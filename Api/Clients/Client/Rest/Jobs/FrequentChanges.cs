namespace TimeMachine.Client;

/// <summary>Sends the changes of a job or a schedule. Each remembers only 64 idempotency keys a minute, so further
/// changes are sent without a key. They still cannot take effect twice.</summary>
internal static class FrequentChanges
{
    public static async Task<RestResponse> SendAsync(
        TimeMachineClient client, RestRequest request, CancellationToken token)
    {
        // A caller who has chosen the key relies on it for repeats that this client does not see.
        var keyUse = request.Options?.IdempotencyKey is null ? KeyUse.IfRoom : KeyUse.Always;
        try
        {
            return await client.SendAsync(request with { KeyUse = keyUse }, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal)
            when (keyUse == KeyUse.IfRoom && refusal.Code == RequestError.TooManyKeys
                && !refusal.Error.MayHaveTakenEffect)
        {
            // The refusal of a schedule names no version.
            var version = refusal.Error.Details?.Version;
            var keyless = request with { KeyUse = KeyUse.Never };
            return await TryAtVersionAsync(client, keyless, version, token).ConfigureAwait(false)
                ?? await client.SendAsync(keyless with { IsRepeatable = false }, token).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a change with If-Match, which makes it safe to repeat. A replace or a move creates a new version,
    /// so its repeat is refused. A cancel keeps the version, but its repeat cannot cancel a newer one.</summary>
    /// <returns>Null if the change must not have If-Match, or if another caller has changed the job first.</returns>
    private static async Task<RestResponse?> TryAtVersionAsync(
        TimeMachineClient client, RestRequest request, long? version, CancellationToken token)
    {
        // If-Match also permits replacing a retrying job, for which a plain replace or move must fail with E005.
        var replaces = request.Method == HttpMethod.Put || request.Path.EndsWith("/move", StringComparison.Ordinal);
        var hasOwnVersion = replaces && request.Options?.IfVersion == version;
        if (version is null || (!request.IsSet && !hasOwnVersion && request.Method != HttpMethod.Delete))
        {
            return null;
        }

        try
        {
            var options = (request.Options ?? new()) with { IfVersion = version };
            return await client.SendAsync(request with { Options = options }, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == RequestError.VersionMismatch)
        {
            return null;
        }
    }
}
