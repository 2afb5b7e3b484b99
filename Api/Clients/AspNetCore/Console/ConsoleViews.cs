using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace TimeMachine.AspNetCore;

/// <summary>Reduces the two responses that describe the whole cluster to what a mapped console may show.</summary>
internal static partial class ConsoleViews
{
    /// <summary>The messages of these problems name only nodes and vnodes. Others may name a database or a route.
    /// </summary>
    private static readonly string[] QuotedProblems =
    [
        "vnodes_leaderless", "system_group_leaderless", "nodes_down", "vnodes_under_replicated",
        "system_group_under_replicated", "too_few_nodes", "storage_full", "replicas_damaged", "links_down", "disk_slow",
        "schedules_cut_off",
    ];

    /// <summary>Describes the user, with those scopes for the database that both the user and the key have.</summary>
    public static string CallerOf(RestResponse response, string user, string database, bool mayChange)
    {
        var ofKey = response.Read(Json.Default.Caller).Scopes;
        string[] ofUser = mayChange ? ["read", "write", "admin"] : ["read"];
        var scopes = ofUser.Where(access => ofKey.Contains($"{access}:*") || ofKey.Contains($"{access}:{database}"))
            .Select(access => (JsonNode)$"{access}:{database}");
        return new JsonObject { ["name"] = user, ["scopes"] = new JsonArray([.. scopes]) }.ToJsonString();
    }

    public static string HealthOf(RestResponse response)
    {
        var health = response.Read(Json.Default.Health);
        var problems = health.Problems.Select(static problem => QuotedProblems.Contains(problem.Code)
            ? problem
            : problem with { Message = $"The check '{problem.Code}' has failed. 'tm cluster health' says why." });
        return JsonSerializer.Serialize(health with { Problems = [.. problems] }, Json.Default.Health);
    }

    private sealed record Caller(string[] Scopes);

    private sealed record Health(string Status, HealthProblem[] Problems);

    private sealed record HealthProblem(string Code, string Status, string Message);

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(Caller))]
    [JsonSerializable(typeof(Health))]
    private sealed partial class Json : JsonSerializerContext;
}
