using TimeMachine.Api.Endpoints.Declarations;

namespace TimeMachine.Api.Endpoints.Applications;

/// <summary>What a node has done for an instance.</summary>
internal sealed class DeclarationResultResponse(DeclarationRun run, DeclarationReport report)
{
    /// <summary>One sentence for each route or schedule that was created, changed or removed.</summary>
    public IEnumerable<string> Changes => report.Changes;

    /// <summary>The declarations that were refused. After a refused route, a start applies no schedule.</summary>
    public IEnumerable<RefusedDeclarationResponse> Refused =>
        report.Refusals.Select(static error => new RefusedDeclarationResponse(error.Code, error.Message));

    /// <summary>The problems that the application should log.</summary>
    public IEnumerable<DeclarationWarningResponse> Warnings =>
        report.Warnings.Select(static warning => new DeclarationWarningResponse(warning.Subject, warning.Text));

    /// <summary>The routes that only earlier versions have declared. They may still have jobs. Empty for a key
    /// that may not read.</summary>
    public IEnumerable<string> FormerRoutes => run.FormerRoutes;

    /// <summary>True if the phase <c>started</c> would change nothing now, so the instance may leave it out.</summary>
    public bool Settled => run.IsSettled;

    /// <summary>When to send the phase <c>running</c>, in milliseconds from now. A version that sends nothing for
    /// 90 s counts as gone.</summary>
    public int NextInMs => run.PauseMs;

    /// <summary>Send it with the instance's next request.</summary>
    public string Seen => run.Seen.ToString();
}

/// <summary>A declaration that was refused.</summary>
/// <param name="Code" example="E001">The code of the error.</param>
/// <param name="Error">Names the declaration and the reason.</param>
internal sealed record RefusedDeclarationResponse(string Code, string Error);

/// <summary>A probable mistake.</summary>
/// <param name="Subject">What it is about.</param>
/// <param name="Text">The problem and its remedy.</param>
internal sealed record DeclarationWarningResponse(string Subject, string Text);
