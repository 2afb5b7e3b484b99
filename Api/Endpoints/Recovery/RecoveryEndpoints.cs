using TimeMachine.Api.Access;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Recovery;

/// <summary>The way back from a lost majority.</summary>
internal sealed class RecoveryEndpoints(IGrainFactory grains)
{
    public void Map(RouteGroupBuilder api) =>
        api.MapPost("/cluster/recover", RecoverAsync).WithName("recoverCluster").RequireScope(ApiScope.ClusterAdmin);

    /// <summary>Recover from a lost majority</summary>
    /// <remarks>Without <c>confirmation</c>, this changes nothing, and reports which vnodes cannot elect a leader and
    /// what their restart may lose. With the <c>confirmation</c> of that report, each of them restarts from its best
    /// surviving replica, or empty. The same applies to the system group. It works while no node is ready.
    /// The key also needs the scope <c>cluster:read</c>.</remarks>
    [Body("""{"confirmation":null}""")]
    [Errors(ErrorCodes.PlanConflict)]
    private async Task<ApiResult<RecoveryReportResponse>> RecoverAsync(RecoveryRequest body, ApiCall call)
    {
        if (!call.MayReadCluster)
        {
            return KeyScope.Of(ApiScope.ClusterRead, database: null).ToRefusal();
        }

        if (body.Confirmation is { } confirmation)
        {
            if (NameRules.Check("confirmation", confirmation) is { } invalid)
            {
                return invalid;
            }

            call.AuditedId = confirmation;
        }

        var reply = await grains.GetGrain<IRecoveryGrain>(0).RecoverAsync(body.Confirmation);
        return new(new RecoveryReportResponse(reply), reply.Error);
    }
}

/// <summary>A request for a report, or its confirmation.</summary>
[DisplayName("a recovery")]
internal sealed record RecoveryRequest : IJsonBody<RecoveryRequest>
{
    /// <summary>The <c>confirmation</c> of a report. It is refused if the report has changed since.</summary>
    /// <example>5f0c1c1e8f6a4b7f</example>
    [Name]
    public string? Confirmation { get; set; }
}
