using TimeMachine.Api.Access;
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
    ApiMeter meter,
    TimeProvider clock,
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
        RequestOptions? options = null;
        var (caller, refusal) = await access.JudgeAsync(http, operation, database);
        refusal ??= RequestChecks.Check(http.Request, operation, out options);
        var call = refusal is null ? new ApiCall(caller!, options) : null;
        if (call is not null)
        {
            // The limits of a database must not block the request that changes them.
            using var body = new RequestBody(budget, operation.IsOfCluster ? "" : database ?? "", clock);
            try
            {
                http.Features.Set(call);
                refusal = QueryChecks.CheckValues(http.Request, operation.Query)
                    ?? await ReadBodyAsync(http.Request, operation, body, call);
                await (refusal is null ? handler(http) : Task.CompletedTask);
            }
            // Whatever failed, the client must learn whether its request may have taken effect.
            catch (Exception error)
            {
                LogFailed(error, operation.Id);
                refusal = operation.IsChange ? Refusals.OutcomeUnknown : Refusals.Unavailable;
            }
        }

        if (refusal is not null)
        {
            http.Response.WriteProblem(refusal);
        }

        if (call is not null && operation.IsAudited)
        {
            audit.Write(http, operation, call);
        }

        meter.Record(operation.Id, http.Response.StatusCode, clock.GetElapsedTime(begun));
        await http.Response.BodyWriter.FlushAsync();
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
        return refusal;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Operation} failed with an exception")]
    private partial void LogFailed(Exception error, string operation);
}
