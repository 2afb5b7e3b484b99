using System.Net;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Access;

/// <summary>Checks a key or token against the scope of an operation. Counts refusals, and logs some.</summary>
internal sealed class AccessCheck(Credentials credentials, WrongKeys wrongKeys, ApiMeter meter, RefusalLog log)
{
    /// <summary>Returns the caller, or the refusal. <paramref name="database"/> is null if the path has none.</summary>
    public async ValueTask<(Caller? Caller, ErrorReply? Refusal)> JudgeAsync(
        HttpContext http, string operationId, RequiredScope required, string? database)
    {
        if (required.Scope == ApiScope.None)
        {
            return (Caller.Anybody, null);
        }

        var match = await credentials.FindAsync(http.Request);
        if (match.Caller == Caller.Anybody)
        {
            return (match.Caller, null);
        }

        var address = ProxyTrust.ClientOf(http);
        var outcome = Judge(match, address);
        var missing = outcome == AccessOutcome.Granted ? FindMissing(match.Caller!, required, database) : null;
        if (outcome == AccessOutcome.Granted && missing is null)
        {
            return (match.Caller, null);
        }

        if (missing is not null)
        {
            outcome = AccessOutcome.Forbidden;
        }

        meter.RecordRefusal(outcome);
        log.Note(outcome, operationId, match, address);
        return (null, missing is { } scope ? match.Caller!.RefusalFor(scope) : match.Refusal ?? RefusalOf(outcome));
    }

    /// <summary>A client that guesses keys must not learn that a guess was right. Stored keys and tokens cannot be
    /// guessed, and a key that was accepted from this address before is not a guess.</summary>
    private AccessOutcome Judge(in KeyMatch match, IPAddress address)
    {
        var isNoGuess = match.Outcome is AccessOutcome.NoKey or AccessOutcome.Unsure
            or AccessOutcome.BadToken or AccessOutcome.IssuerDown
            || (match is { Outcome: AccessOutcome.Granted, Caller: { } known }
                && (known.IsStored || known.IsToken || wrongKeys.IsKnown(address, known.Name)));
        if (isNoGuess)
        {
            return match.Outcome;
        }

        if (wrongKeys.IsSlowed(address))
        {
            return AccessOutcome.Slowed;
        }

        if (match.Outcome == AccessOutcome.Granted)
        {
            wrongKeys.OnAccepted(address, match.Caller!.Name);
        }
        else
        {
            wrongKeys.OnWrong(address);
        }

        return match.Outcome;
    }

    private static KeyScope? FindMissing(Caller caller, RequiredScope required, string? database)
    {
        var needed = KeyScope.Of(required.Scope, database);
        if (required.Scope != ApiScope.AnyKey && !caller.Allows(needed)
            && !(required.Alternative is { } other && caller.Allows(KeyScope.Of(other, database))))
        {
            return needed;
        }

        foreach (var scope in required.ScopesForAll)
        {
            needed = KeyScope.Of(scope, database: null);
            if (!caller.Allows(needed))
            {
                return needed;
            }
        }

        return null;
    }

    private static ErrorReply RefusalOf(AccessOutcome outcome) => outcome switch
    {
        AccessOutcome.NoKey or AccessOutcome.UnknownKey => Refusals.Of(ErrorCodes.Unauthorized),
        AccessOutcome.ExpiredKey => Refusals.KeyExpired,
        AccessOutcome.Unsure => Refusals.KeysUnsure,
        AccessOutcome.Slowed => Refusals.Of(ErrorCodes.TooManyWrongKeys),
        _ => throw new InvalidOperationException("An outcome that is no refusal."),
    };
}
