using System.Text.Json.Nodes;

namespace TimeMachine.Silo.Tests.Cli.RoundTrip;

/// <summary>Compares the request bodies of an OpenAPI document with the samples.</summary>
internal static class RequestFields
{
    /// <summary>The operations whose fields count as set if the samples of another operation set them.</summary>
    private static readonly Dictionary<string, string> SameBodies = new()
    {
        ["createJob"] = "putJob",
        ["createJobs"] = "putJob",
        ["moveJob"] = "putJob",
        ["createRoute"] = "putRoute",
        ["patchRoute"] = "putRoute",
        ["createSchedule"] = "putSchedule",
        ["patchSchedule"] = "putSchedule",
    };

    /// <summary>The operations and fields that no sample sets, each with its reason.</summary>
    private static readonly Dictionary<string, string> Excused = new()
    {
        ["putJob delay_ms"] = "it is stored as trigger_time",
        ["gatherCalls"] = "it wraps the bodies of other operations, with the headers of those calls",
        ["gatherScheduleCalls"] = "it wraps the bodies of other operations, with the headers of those calls",
        ["previewSchedule"] = "it stores nothing",
        ["declareApplication"] = "it wraps the bodies of routes and schedules, and its record is a schedule",
        ["testRoute"] = "it stores nothing",
        ["backfillSchedule"] = "it selects times, whose jobs have the fields of the schedule",
        ["startOperation"] = "it selects jobs to change, and a backup has no operations",
        ["pullJobs"] = "it describes a worker, whose leases end with their cluster",
        ["watchRoutes"] = "it stores nothing",
        ["extendLeases"] = "it changes a lease, which ends with its cluster",
        ["restoreBackup"] = "it is the restore itself",
        ["fillLosses"] = "it is a restore too",
        ["configureCluster"] = "a restore goes into a cluster with its own plan",
        ["joinCluster"] = "a restore goes into a cluster with its own nodes",
        ["removeFromCluster"] = "a restore goes into a cluster with its own nodes",
        ["drainNode"] = "a restore goes into a cluster with its own nodes",
        ["forgetNode"] = "a restore goes into a cluster with its own nodes",
        ["recoverCluster"] = "it confirms an action, and stores nothing",
    };

    /// <summary>Lists the fields that are neither set nor excused, and the excuses that are not needed.</summary>
    public static List<string> ProblemsOf(JsonNode document, List<Sample> samples)
    {
        var set = samples.Append(Samples.Failure("lease")).SelectMany(sample =>
            Sample.ValuesOf(sample.Body).Select(field => $"{sample.Operation} {field.Key}"));
        var unset = FieldsOf(document).Except(set).ToList();
        var excuses = unset.ConvertAll(field => Excused.ContainsKey(field) ? field : field.Split(' ')[0]);
        return
        [
            .. unset.Where((_, index) => !Excused.ContainsKey(excuses[index])).Select(field => $"{field} is not set"),
            .. Excused.Keys.Except(excuses).Select(excuse => $"{excuse} needs no excuse"),
        ];
    }

    private static IEnumerable<string> FieldsOf(JsonNode document) =>
        from path in document["paths"]!.AsObject()
        from operation in path.Value!.AsObject()
        let body = operation.Value!["requestBody"]
        where body is not null
        from field in FieldsOf(document, body["content"]!["application/json"]!["schema"]!, path: "")
        let id = (string)operation.Value!["operationId"]!
        select $"{SameBodies.GetValueOrDefault(id, id)} {field}";

    private static IEnumerable<string> FieldsOf(JsonNode document, JsonNode schema, string path)
    {
        if ((string?)schema["$ref"] is { } reference)
        {
            return FieldsOf(document, document["components"]!["schemas"]![reference.Split('/')[^1]]!, path);
        }

        if ((schema["allOf"] ?? schema["oneOf"] ?? schema["anyOf"]) is JsonArray forms)
        {
            return forms.SelectMany(form => FieldsOf(document, form!, path));
        }

        if (schema["items"] is { } entry)
        {
            return FieldsOf(document, entry, path);
        }

        return schema["properties"] is JsonObject fields
            ? fields.SelectMany(field => FieldsOf(document, field.Value!, $"{path}.{field.Key}".TrimStart('.')))
            : [path];
    }
}
