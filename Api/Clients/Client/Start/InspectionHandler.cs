using System.Net;
using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Client;

/// <summary>Takes the place of the cluster while a tool inspects the program. A program may use its client before
/// <c>Run</c>, and that must neither fail the build nor reach real jobs.</summary>
/// <remarks>It responds like an empty database. It discards each change, with a warning that the client logs.</remarks>
internal sealed class InspectionHandler(string tool, TimeProvider time) : HttpMessageHandler
{
    /// <summary>The address in the client's settings. Nothing connects to it.</summary>
    public const string Url = "http://inspection";

    private const string EmptyPage = """
        {"jobs":[],"schedules":[],"routes":[],"operations":[],"groups":[],"lanes":[],"cursor":null,
        "total":0,"states":{},"exact":true}
        """;

    private readonly TaskCompletionSource _discarded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private string Reason => $"The tool {tool} has loaded the program only to inspect it";

    /// <summary>Waits until the first change is discarded.</summary>
    public Task WaitForChangeAsync(CancellationToken token) => _discarded.Task.WaitAsync(token);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var names = Array.ConvertAll(request.RequestUri!.AbsolutePath.Split('/')[1..], Uri.UnescapeDataString);
        var body = request.Content is { } content
            ? await content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false)
            : "";
        return (request.Method.Method, names) switch
        {
            ("POST", ["job", _, _, "batch"]) => Discard(BatchOf(body)),
            ("POST", ["job", _, _]) => Discard(ChangeOf(Parse(body))),
            ("PUT", ["job", _, _, var id]) => Discard(ChangeOf(Parse(body), id)),
            ("PUT", ["schedule", _, _, var id]) => Discard(ScheduleOf(Parse(body), id)),
            ("POST", ["schedule", _, _, _, "run"]) => Discard(ChangeOf([])),
            ("POST", ["schedule", _, _, _, "backfill"]) => Discard(new() { ["created_count"] = 0 }),
            ("PATCH" or "POST", ["schedule", _, _, var id, ..]) when id != "preview" => Discard(ScheduleOf([], id)),
            ("PUT" or "PATCH" or "POST", ["route", _, var id, ..]) => Discard(new() { ["id"] = id, ["version"] = 0 }),
            ("POST", ["job", _, _, var id, _]) => Discard(ChangeOf([], id)),
            ("POST", ["operation", _]) => Discard(OperationOf(Parse(body)["action"]!.GetValue<string>())),
            ("GET", ["operation", _, var action]) => Respond(HttpStatusCode.OK, OperationOf(action).ToJsonString()),
            (_, ["job", _, _, _]) => Refuse(HttpStatusCode.NotFound, RequestError.JobNotFound),
            ("GET" or "DELETE", ["schedule", _, _, _]) => Refuse(HttpStatusCode.NotFound, "E070"),
            (_, ["route", _, _]) => Refuse(HttpStatusCode.NotFound, RequestError.RouteNotFound),
            ("GET", ["job" or "schedule" or "route" or "operation", ..]) => Respond(HttpStatusCode.OK, EmptyPage),
            ("GET", ["count", _] or ["count", _, "collections" or "routes" or "lanes"]) =>
                Respond(HttpStatusCode.OK, EmptyPage),
            _ => Refuse(HttpStatusCode.BadRequest, RequestError.InvalidRequest),
        };
    }

    private static JsonNode ParseAny(string body) => JsonNode.Parse(body, null, new() { MaxDepth = 72 })!;

    private static JsonObject Parse(string body) => ParseAny(body).AsObject();

    private static JsonObject ScheduleOf(JsonObject schedule, string id)
    {
        schedule["id"] = id;
        schedule["state"] = "active";
        schedule["version"] = 0;
        foreach (var list in (string[])["next", "skipped", "open_jobs", "finished_jobs"])
        {
            schedule[list] = new JsonArray();
        }

        return schedule;
    }

    /// <summary>The action is also the id, so that a later read knows it.</summary>
    private static JsonObject OperationOf(string action) =>
        new() { ["id"] = action, ["action"] = action, ["state"] = "done", ["changed"] = 0 };

    private static HttpResponseMessage Respond(HttpStatusCode status, string json) =>
        new(status) { Content = new StringContent(json, Encoding.UTF8, "application/json") };

    private JsonObject BatchOf(string body) =>
        new() { ["results"] = new JsonArray([.. ParseAny(body).AsArray().Select(job => ChangeOf(job!.AsObject()))]) };

    private JsonObject ChangeOf(JsonObject job, string? id = null) => new()
    {
        ["status"] = (int)HttpStatusCode.Created,
        ["id"] = id ?? job["id"]?.GetValue<string>() ?? Guid.NewGuid().ToString("N"),
        ["version"] = 0,
        ["state"] = "scheduled",
        ["trigger_time"] = time.GetUtcNow().ToUnixTimeMilliseconds(),
        ["created"] = true,
    };

    private HttpResponseMessage Discard(JsonObject response)
    {
        _discarded.TrySetResult();
        response["warning"] = $"{Reason}, so this change was not stored.";
        return Respond(HttpStatusCode.OK, response.ToJsonString());
    }

    private HttpResponseMessage Refuse(HttpStatusCode status, string code) => Respond(
        status, new JsonObject { ["error"] = $"{Reason}, so it has no cluster.", ["code"] = code }.ToJsonString());
}
