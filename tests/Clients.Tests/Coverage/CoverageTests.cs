using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Coverage;

/// <summary>Compares the client's requests and types with the OpenAPI document.</summary>
public sealed class CoverageTests
{
    /// <summary>The methods of the TypeScript and Python clients leave all of these out too.</summary>
    private static readonly (string Reason, string[] Names)[] OperationsLeftOut =
    [
        ("A put with IfAbsent does the same.", ["createRoute", "createSchedule"]),
        ("Operators set limits and keys.",
        [
            "listDatabases", "getDatabase", "putDatabase", "createKey", "listKeys", "getKey", "deleteKey", "whoAmI",
            "deleteDatabase",
        ]),
        ("Operators run the cluster.",
        [
            "listNodes", "configureCluster", "joinCluster", "removeFromCluster", "checkClusterHealth",
            "checkNodeStop", "drainNode", "endDrain", "recoverCluster", "readBackup", "recordBackup", "restoreBackup",
            "fillLosses",
            "forgetNode",
        ]),
        ("People sign in with tm or the console. An application knows its issuer.", ["getSignIn"]),
        ("Operators read these in the console or with tm.", ["listWorkers", "getLinks", "listAllLanes"]),
        ("The host sends these for the declarations of its builder.", ["declareApplication", "listApplications"]),
        ("These are for probes.", ["health", "live", "ready"]),
    ];

    private static readonly (string Reason, string[] Names)[] FieldsLeftOut =
    [
        ("The caller passes the id.",
            ["RouteSpec.id", "RoutePatch.id", "SchedulePatch.id", "JobDeletion.id"]),
        ("It is always ok.",
        [
            "JobChange.status", "JobDeletion.status", "RouteChange.status", "ScheduleDeletion.status",
            "BackfillResult.status",
        ]),
        ("It repeats another field, or a position.",
        [
            "Problem.type", "Problem.title", "Problem.status", "Problem.detail", "ScheduleTime.utc",
            "BatchResult.index",
        ]),
        ("No request accepts a log index.", ["JobChange.offset", "BatchResult.offset"]),
        ("A cancel returns an enum. The cancelled job has both.", ["JobDeletion.version", "JobDeletion.attempts"]),
        ("A worker has nothing left to do for a settled job.", ["LeaseResult.state"]),
        ("It reports a malformed header, which this client never sends.", ["PulledJobs.warning"]),
        ("Each node sends the same value.", ["PulledJobs.protocol", "PulledJobs.accepts_trace_ids"]),
    ];

    private static readonly (string Reason, string[] Names)[] ParametersLeftOut =
    [
        ("Only the provider of reminders, tm and the console filter schedules.",
            ["listSchedules id_prefix", "listAllSchedules id_prefix", "listAllSchedules skip_collection_prefix"]),
    ];

    /// <summary>Only concurrent calls send them, so the tests of gatherings do that.</summary>
    private static readonly string[] Gathered = ["gatherCalls", "gatherScheduleCalls"];

    private static IEnumerable<RestOperation> Offered =>
        RestDocument.Operations.Where(operation => ClientCalls.Models.ContainsKey(operation.Id));

    [Fact]
    public void Each_operation_is_offered_or_left_out_for_a_reason()
    {
        var documented = RestDocument.Operations.Select(operation => operation.Id).ToList();
        var offered = ClientCalls.Models.Keys.Concat(Gathered).ToList();

        var missing = documented.Except(offered)
            .Select(id => new Difference(id, "Add a method to the client, and its types and a call to ClientCalls."));
        var unknown = offered.Except(documented).Select(id => new Difference(id, "The document lacks this operation."));

        AssertOnly(OperationsLeftOut, missing.Concat(unknown));
    }

    [Fact]
    public async Task The_client_sends_each_parameter_of_its_operations_and_no_other()
    {
        using var node = new SampleNode();

        await ClientCalls.SendAllAsync(new() { Urls = { "http://node" }, Handler = node, RetryFor = TimeSpan.Zero });

        AssertOnly(ParametersLeftOut, Offered.SelectMany(operation => CompareParameters(operation, node.Sent)));
    }

    [Fact]
    public void The_types_have_each_field_of_their_requests_and_responses_and_no_other()
    {
        var comparison = new ModelComparison();

        foreach (var operation in Offered)
        {
            var (request, response) = ClientCalls.Models[operation.Id];
            comparison.Compare(operation.Response, response, operation.Id);
            Assert.True(operation.Request is null == request is null, $"Correct the request type of {operation.Id}.");
            if (operation.Request is { } body)
            {
                comparison.Compare(RestDocument.Resolve(body).Schema["items"] ?? body, request!, operation.Id);
            }
        }

        comparison.Compare(ReferenceTo("Problem"), typeof(Problem), "errors");
        comparison.Compare(ReferenceTo("GatheredResult"), typeof(GatheredResult), "gatherCalls");

        AssertOnly(FieldsLeftOut, comparison.Differences);
    }

    [Fact]
    public void Gathered_calls_have_each_field_and_no_other()
    {
        var create = new RestRequest(HttpMethod.Post, "/c", "{}")
        {
            Options = new() { TraceParent = "a", TraceState = "b" },
            Target = new JobTarget("db", "c", "/c", "a"),
        };
        var cancel = create with { Method = HttpMethod.Delete, Path = "/c/a", Json = null };
        var put = create with { Method = HttpMethod.Put, Path = "/c/a?if_waiting=true&debounce=true&wait_max_ms=1" };
        var enqueue = create with { Path = "/c?if_schedules_idle=true" };
        var conditional = cancel with { Options = new() { IfVersion = 1, IfAbsent = true } };

        var written = new[] { create, cancel, put, enqueue, conditional }.SelectMany(FieldsOf).Distinct();

        var documented = RestDocument.FieldsOf(RestDocument.Schema("GatheredCall")).Select(field => field.Key);
        Assert.Equal(documented.Order(StringComparer.Ordinal), written.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Gathered_calls_for_schedules_have_each_field_and_no_other()
    {
        var put = new RestRequest(HttpMethod.Put, "/c/a", "{}")
        {
            Options = new() { IfVersion = 1, IfAbsent = true, TraceParent = "a" },
            Target = new JobTarget("db", "c", "/c", "a") { IsSchedule = true },
        };

        var documented = RestDocument.FieldsOf(RestDocument.Schema("GatheredScheduleCall")).Select(field => field.Key);

        Assert.Equal(documented.Order(StringComparer.Ordinal), FieldsOf(put).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_new_field_and_a_new_word_are_reported_with_their_remedies()
    {
        var comparison = new ModelComparison();

        comparison.Compare(ReferenceTo("PastAttempt"), typeof(RouteTransition), "test");
        comparison.Compare(ReferenceTo("JobState"), typeof(DeliveryMode), "test");

        var remedies = comparison.Differences.ToDictionary(one => one.Name, one => one.Remedy);
        Assert.Contains("\"message\" to RouteTransition", remedies["PastAttempt.message"]);
        Assert.Contains("No schema has this field", remedies["RouteTransition has kind"]);
        Assert.Contains("Add it to the enum", remedies["test = \"dead\""]);
    }

    private static JsonObject ReferenceTo(string schema) => new() { ["$ref"] = schema };

    private static IEnumerable<string> FieldsOf(RestRequest request)
    {
        var json = new StringBuilder();
        new GatheredCall(request, "key").WriteTo(json);
        return JsonNode.Parse(json.ToString())!.AsObject().Select(field => field.Key);
    }

    private static IEnumerable<Difference> CompareParameters(RestOperation operation, List<SentRequest> all)
    {
        var sent = all.FindAll(request => request.Operation == operation.Id);
        if (sent.Count == 0)
        {
            return [new Difference(operation.Id, "Call it in ClientCalls.")];
        }

        var query = sent.SelectMany(request => request.Query).ToList();
        var missing = operation.ParametersIn("query").Except(query)
            .Concat(operation.ParametersIn("header").Except(sent.SelectMany(request => request.Headers)))
            .Select(name => new Difference(
                $"{operation.Id} {name}",
                "Send it from a new property of the method's filter or options, or from a new overload. Do not add an "
                + "optional parameter. Then use it in ClientCalls."));
        var unknown = query.Except(operation.ParametersIn("query"))
            .Select(name => new Difference($"{operation.Id} {name}", "The document lacks this parameter."));
        return missing.Concat(unknown);
    }

    private static void AssertOnly((string Reason, string[] Names)[] leftOut, IEnumerable<Difference> differences)
    {
        var found = differences.ToList();
        var allowed = leftOut.SelectMany(group => group.Names).ToList();
        var lines = found.Where(one => !allowed.Contains(one.Name)).Select(one => $"{one.Name}: {one.Remedy}")
            .Concat(allowed.Except(found.Select(one => one.Name))
                .Select(name => $"{name}: It is no longer left out. Remove it from the list in CoverageTests."))
            .ToList();
        Assert.True(lines.Count == 0, string.Join('\n', lines.Prepend("The .NET client differs from the document:")));
    }
}
