using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.AspNetCore;

/// <summary>A response to a mapped console. No header of a node's response is copied but its date.</summary>
internal sealed record ConsoleReply(int Status, string Body)
{
    public string MediaType { get; init; } = "application/json";

    /// <summary>The node's time, by which the console judges whether a job is late.</summary>
    public DateTimeOffset? Date { get; init; }

    public static ConsoleReply Of(RestResponse response) =>
        new(response.Status, response.Body) { Date = response.Date };

    public static ConsoleReply Of(RequestError error)
    {
        // The console would take status 401 for the end of its user's session. The texts may describe the credentials.
        var lacksAccess = error.LacksToken || error.Status == StatusCodes.Status401Unauthorized;
        var problem = Problem(lacksAccess
            ? "The application has no key or token that the cluster accepts."
            : $"The application cannot reach a node. {error.Message}");
        var status = StatusCodes.Status502BadGateway;
        if (!lacksAccess && error is { ProblemJson: { } json, Status: { } ofNode })
        {
            problem = JsonNode.Parse(json)!.AsObject();
            status = ofNode;
        }

        // One node may have made the change before another one has refused its repeat.
        if (error.MayHaveTakenEffect && error.Code != RequestError.OutcomeUnknown)
        {
            problem["error"] = $"{problem["error"]} The change may or may not have been made.";
            problem["code"] = RequestError.OutcomeUnknown;
            status = StatusCodes.Status503ServiceUnavailable;
        }

        return new ConsoleReply(status, problem.ToJsonString());
    }

    public static ConsoleReply Refusal(int status, string code, string message)
    {
        var problem = Problem(message);
        problem["code"] = code;
        return new ConsoleReply(status, problem.ToJsonString());
    }

    public static ConsoleReply Invalid(string message) =>
        Refusal(StatusCodes.Status400BadRequest, RequestError.InvalidRequest, message);

    public static ConsoleReply Forbidden(string message) =>
        Refusal(StatusCodes.Status403Forbidden, RequestError.Forbidden, message);

    /// <summary>The data of jobs must not stay in a cache, or run as a page on the application's origin.</summary>
    public static void SetHeaders(HttpResponse response, string mediaType)
    {
        response.ContentType = mediaType + "; charset=utf-8";
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
    }

    public Task WriteAsync(HttpResponse response)
    {
        response.StatusCode = Status;
        SetHeaders(response, MediaType);
        if (Date is not null)
        {
            response.GetTypedHeaders().Date = Date;
        }

        response.ContentLength = Encoding.UTF8.GetByteCount(Body);
        return response.WriteAsync(Body, response.HttpContext.RequestAborted);
    }

    private static JsonObject Problem(string message) => new() { ["error"] = message };
}
