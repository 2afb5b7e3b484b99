using Outcome = (TimeMachine.Client.RestResponse? Response, TimeMachine.Client.RequestError? Error);

namespace TimeMachine.Client;

/// <summary>Sends a try with a token, and once more if it is refused and the provider has another one.</summary>
internal sealed class TokenTries(TokenCache tokens, TimeProvider time)
{
    private const int Unauthorized = 401;

    /// <summary>A node's clock may be ahead, so a refused token so close to its end counts as expired.</summary>
    private const int ClockErrorSeconds = 60;

    public async Task<Outcome> TryAsync(Func<string, Task<Outcome>> sendAsync, CancellationToken cancellationToken)
    {
        var first = await tokens.GetAsync(refused: null, cancellationToken).ConfigureAwait(false);
        if (first.Token is null)
        {
            return NoToken(first.Problem);
        }

        var outcome = await sendAsync(first.Token).ConfigureAwait(false);
        if (outcome.Error is not { Status: Unauthorized } refusal)
        {
            tokens.WasAccepted |= outcome.Error is null;
            return outcome;
        }

        var second = await tokens.GetAsync(refused: first.Token, cancellationToken).ConfigureAwait(false);
        if (second.Token is null)
        {
            return NoToken($"{second.Problem} The last token was refused: {refusal}");
        }

        if (second.Token != first.Token)
        {
            outcome = await sendAsync(second.Token).ConfigureAwait(false);
        }

        // A token file may keep a token that has expired, or whose key was withdrawn. That must not end a worker.
        var isExpired = AccessToken.SecondsLeft(second.Token, time.GetUtcNow()) <= ClockErrorSeconds;
        return (isExpired || tokens.WasAccepted) && outcome.Error is { Status: Unauthorized }
            ? NoToken($"The newest one was refused: {outcome.Error}")
            : outcome;
    }

    private static Outcome NoToken(string? problem) =>
        (null, new RequestError { Message = $"No access token is available. {problem}", LacksToken = true });
}
