using TimeMachine.Api.Endpoints.Declarations;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Applications;

/// <summary>A route that an application declares.</summary>
[DisplayName("a declared route")]
internal sealed class DeclaredRouteRequest : DeclarationRequest
{
    /// <summary>An object with further fields that only a new route gets, such as <c>paused</c>.</summary>
    public RawJson Defaults { get; set; }

    /// <summary>The class of the job type whose route it is. The route is refused if another application has it for
    /// another class, unless both are <c>named</c>.</summary>
    [Name]
    public string? JobType { get; set; }

    /// <summary>True if the code has chosen the id, and not derived it from the class. Default: false.</summary>
    public bool? Named { get; set; }

    internal override void CopyRawValues(ReadOnlySpan<byte> body)
    {
        base.CopyRawValues(body);
        Defaults = Defaults.CopyFrom(body);
    }

    internal override ErrorReply? Check(out WantedState? wanted)
    {
        wanted = null;
        var refusal = NameRules.Check("routes.id", Id)
            ?? (JobType is null ? null : NameRules.Check("routes.job_type", JobType));
        if (refusal is not null)
        {
            return refusal;
        }

        var key = DeclaredKey.OfRoute(Id!);
        JsonFields defaults = [];
        refusal = Read(key, Fields, out var patch)
            ?? (Defaults.Bytes.IsEmpty ? null : Read(key, Defaults, out defaults));
        wanted = new(key, defaults.With(patch), patch) { Type = JobType is null ? null : new(JobType, Named ?? false) };
        return refusal;
    }
}
