using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Endpoints.Schedules;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints;

/// <summary>Runs around the handler of each operation: access check, request checks, body, audit log and metrics.
/// </summary>
/// <remarks>This is not an endpoint filter, because filters run after binding. A request without a valid key must not
/// use memory for its body.</remarks>
internal sealed partial class OperationPipeline(
    AccessCheck access,
    AuditLog audit,
    BodyBudget budget,
    ResponseBudget responses,
    ApiMeter meter,
    TimeProvider clock,
    IHostApplicationLifetime life,
    ILogger<OperationPipeline> log)
{
    /// <summary>The last convention of each endpoint.</summary>
    public void Apply(EndpointBuilder endpoint)
    {
        var operation = new Operation((RouteEndpointBuilder)endpoint);
        var handler = endpoint.RequestDelegate!;
        endpoint.Metadata.Add(operation);
        endpoint.Metadata.Add(new HttpMethodMetadata(operation.Methods));
        endpoint.RequestDelegate = http => RunAsync(http, operation, handler);
    }

    private async Task RunAsync(HttpContext http, Operation operation, RequestDelegate handler)
    {
        var begun = clock.GetTimestamp();
        var database = (string?)http.Request.RouteValues["db"];
        RequestBody.RemoveServerLimit(http);
        using var response = new ResponseBody(responses, new ResponseOwner(database ?? "", operation.ResponseKind));
        ApiCall? call = null;
        ErrorReply? refusal;
        try
        {
            (var caller, refusal) = await access.JudgeAsync(http, operation.Id, operation.Required, database);
            RequestOptions? options = null;
            refusal ??= RequestChecks.Check(http.Request, operation, out options);
            if (refusal is null)
            {
                call = new ApiCall(caller!, options) { Response = response, IsAudited = operation.IsAudited };
                http.Features.Set(call);

                // The limits of a database must not block the request that changes them.
                using var body = new RequestBody(budget, operation.IsOfCluster ? "" : database ?? "", clock)
                {
                    MayUseReserve = operation.IsGathering || operation.IsScheduleGathering
                        || operation.Scope == ApiScope.Work,
                };
                refusal = QueryChecks.CheckValues(http.Request, operation.Query)
                    ?? await ReadBodyAsync(http.Request, operation, body, call)
                    ?? await response.ReserveAsync(operation.PageBytes);
                if (options?.VersionsHash is null)
                {
                    await (refusal is null ? handler(http) : Task.CompletedTask);
                }
                else
                {
                    refusal ??= await VersionSearch.RunAsync(http, call, handler);
                }
            }
        }
        // Whatever failed, the client must learn whether its request may have taken effect.
        catch (Exception error)
        {
            refusal = ReportFailure(error, operation);
        }

        if (refusal is not null)
        {
            response.Dispose();
            http.Response.WriteProblem(refusal);
        }

        if (call is { IsAudited: true })
        {
            audit.Write(http, operation.Id, call.Caller, call.AuditedId);
        }

        meter.Record(operation.Id, http.Response.StatusCode, clock.GetElapsedTime(begun));

        // The parsed request is no longer counted, and the client may read slowly.
        call?.Body = null;
        await response.SendAsync(http.Response);
        await http.Response.BodyWriter.FlushAsync();
    }

    /// <summary>Logs an exception of a handler, and returns the error for its client.</summary>
    public ErrorReply ReportFailure(Exception error, Operation operation)
    {
        // Until an Orleans client has connected, its calls fail with arbitrary exceptions.
        if (Outages.IsOutage(error) || !life.ApplicationStarted.IsCancellationRequested)
        {
            LogFailed(error, operation.Id);
            return operation.HasEffect ? Refusals.OutcomeUnknown : Refusals.Unavailable;
        }

        LogDefect(error, operation.Id);
        return operation.HasEffect ? Refusals.ChangeFailed : Refusals.Of(ErrorCodes.InternalError);
    }

    private static async ValueTask<ErrorReply?> ReadBodyAsync(
        HttpRequest request, Operation operation, RequestBody body, ApiCall call)
    {
        if (operation.Body is null)
        {
            return null;
        }

        var refusal = await body.ReadAsync(request, operation.BodyBytesMax);
        call.Body = refusal is null ? operation.ReadBody(body.Span, request.ContentType, out refusal) : null;
        body.DropBytes();
        if (body.UsesReserve)
        {
            (call.Body as GatheringRequest)?.RefuseJobs();
            (call.Body as ScheduleGatheringRequest)?.RefusePuts();
        }

        if (operation.Body.IsFreedEarly)
        {
            body.Dispose();
        }

        return refusal;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Operation} failed with an exception")]
    private partial void LogFailed(Exception error, string operation);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Operation} failed with an internal error")]
    private partial void LogDefect(Exception error, string operation);
}
