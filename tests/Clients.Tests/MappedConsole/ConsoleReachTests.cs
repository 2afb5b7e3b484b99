using System.Buffers.Text;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using TimeMachine.Clients.Tests.Client;
using TimeMachine.Clients.Tests.Coverage;
using static TimeMachine.Clients.Tests.MappedConsole.ConsoleApplication;

namespace TimeMachine.Clients.Tests.MappedConsole;

/// <summary>What a mapped console can reach. The test server would allow everything.</summary>
public sealed class ConsoleReachTests
{
    private static readonly string[] OfCluster = ["whoAmI", "checkClusterHealth"];

    private static readonly string[] Reads =
    [
        .. OfCluster, "getDatabase", "getActivity", "getHistory", "getLinks", "listWorkers", "streamEvents",
        "countJobs", "listCollections", "countDueJobs", "getForecast", "listLanes", "countByReason", "countByRoute",
        "searchJobs", "getJob", "listOperations", "getOperation", "listAllSchedules", "getSchedule", "previewSchedule",
        "listRoutes", "getRoute", "listAllLanes", "getLane", "listApplications",
    ];

    private static readonly string[] Changes =
    [
        "createJob", "putJob", "deleteJob", "giveUpJob", "moveJob", "redriveJob", "replayJob", "runJob",
        "putLane", "deleteLane", "startOperation", "stopOperation",
        "createSchedule", "patchSchedule", "deleteSchedule", "backfillSchedule", "pauseSchedule", "resumeSchedule",
        "runSchedule", "createRoute", "patchRoute", "deleteRoute", "pauseRoute", "resumeRoute", "testRoute",
    ];

    [Fact]
    public async Task Of_all_operations_an_operator_reaches_only_the_listed_ones() =>
        Assert.Equal(Reads.Concat(Changes).Order(), await FindReachedAsync(Operator, "shop"));

    [Fact]
    public async Task Of_all_operations_a_read_only_user_reaches_only_the_listed_reads() =>
        Assert.Equal(Reads.Order(), await FindReachedAsync(Viewer, "shop"));

    [Theory]
    [InlineData("bank")]
    [InlineData("SHOP")]
    [InlineData("*")]
    public async Task No_operation_reaches_another_database(string database) =>
        Assert.Equal(OfCluster.Order(), await FindReachedAsync(Operator, database));

    [Fact]
    public void No_allowed_operation_takes_a_database_from_its_query_or_its_body()
    {
        var naming = RestDocument.Operations
            .Where(operation => operation.ParametersIn("query").Concat(FieldsIn(operation.Request))
                .Any(name => Regex.IsMatch(name, "(^|_)(db|database)s?($|_)")))
            .Select(operation => operation.Id).ToList();

        Assert.Contains("readBackup", naming);
        Assert.Empty(naming.Intersect([.. Reads, .. Changes]));
    }

    [Fact]
    public async Task Each_call_in_the_script_is_allowed_unless_its_page_is_hidden()
    {
        await using var app = await StartAsync();
        var script = (await app.SendAsync(Viewer, "GET /admin/jobs/console.js")).Body;

        var called = RestDocument.Operations
            .Where(operation => script.Contains($".{operation.Method}(\"{operation.Path}\"", StringComparison.Ordinal))
            .Select(operation => operation.Id);

        Assert.Equal(
            ["createKey", "deleteKey", "describeCluster", "getSignIn", "listDatabases", "listKeys"],
            called.Except([.. Reads, .. Changes]).Order());
    }

    [Theory]
    [InlineData("DELETE job/shop/../bank/mail/a")]
    [InlineData("DELETE job/shop/%2E%2E/bank/mail/a")]
    [InlineData("DELETE job/shop/..%2Fbank/mail/a")]
    [InlineData("DELETE job/shop/mail/..%2F..%2Fbank%2Fmail%2Fa")]
    [InlineData("DELETE job/shop/mail/..%252F..%252Fbank%252Fmail%252Fa")]
    [InlineData("DELETE job/shop/mail/..%5C..%5Cbank%5Cmail%5Ca")]
    [InlineData("DELETE job/shop/mail/~Li4vLi4vYmFuay9tYWlsL2E")] // ../../bank/mail/a
    [InlineData("DELETE job/~YmFuaw/mail/a")] // bank
    [InlineData("GET job/shop/~Li4/~Li4")] // .. and ..
    [InlineData("GET job/shop/~Li4/bank")]
    [InlineData("GET job/shop/~Lg/~Lg")] // . and .
    [InlineData("GET job/shop//")]
    [InlineData("GET job/shop/~/~")]
    [InlineData("GET job/shop/mail/~_w")] // the byte 255
    [InlineData("GET job/shop/mail/~a")]
    [InlineData("GET job/shop/mail/~YR")]
    [InlineData("GET job/shop?db=bank")]
    [InlineData("GET event/shop?db=bank")]
    [InlineData("GET errors/~Li4")]
    [InlineData("GET errors/~Li4vam9iL2Jhbms")] // ../job/bank
    [InlineData("POST job/shop/mail", """{"db":"bank","id":"a","route":"mail","delay_ms":0,"meta":1}""")]
    [InlineData("POST operation/shop", """{"action":"cancel","filter":{"db":"bank"}}""")]
    public async Task No_path_query_or_body_leads_to_another_database(string line, string? json = null)
    {
        await using var app = await StartAsync();
        await app.StoreAsync("bank", "a");

        var reply = await app.CallAsync(Operator, line, json);

        Assert.InRange(reply.Status, 400, 404);
        Assert.True(await app.HasAsync("bank", "a"));
        Assert.All(app.Forwarded, request =>
            Assert.Matches("^/(errors/[^/]+|[a-z]+/shop(/[^/]+)*)$", request.RequestUri!.AbsolutePath));
    }

    [Theory]
    [InlineData("y/../x")]
    [InlineData("../../../../../../logout")]
    [InlineData("%78")]
    [InlineData("~eA")]
    [InlineData("x/run")]
    [InlineData("C:\\books\\ü 😀.config?a=b#c")]
    public async Task An_id_with_special_characters_names_its_own_job(string id)
    {
        await using var app = await StartAsync();
        await app.StoreAsync("shop", "x");
        await app.StoreAsync("shop", id);
        var path = "job/shop/mail/~" + Base64Url.EncodeToString(Encoding.UTF8.GetBytes(id));

        var read = await app.CallAsync(Operator, "GET " + path);
        await app.CallAsync(Operator, "DELETE " + path);

        Assert.Equal(id, (string?)read.Json["id"]);
        Assert.False(await app.HasAsync("shop", id));
        Assert.True(await app.HasAsync("shop", "x"));
    }

    [Theory]
    [InlineData("job")]
    [InlineData("event")]
    public async Task The_cursor_of_another_database_does_not_lead_there(string subject)
    {
        await using var app = await StartAsync();
        await app.StoreAsync("bank", "hidden-1");
        await app.StoreAsync("bank", "hidden-2");
        var page = await app.Cluster.Client.SendAsync(
            new(HttpMethod.Get, subject == "job" ? "/job/bank?limit=1" : "/event/bank"));
        var cursor = Uri.EscapeDataString((string)JsonNode.Parse(page.Body)!["cursor"]!);
        await app.StoreAsync("bank", "hidden-3");
        await app.StoreAsync("shop", "shown");

        using var request = app.RequestOf(Viewer, "GET", $"/admin/jobs/api/{subject}/shop?cursor={cursor}");
        using var response = await app.OpenAsync(request);

        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());
        for (var line = ""; line is not null && !line.Contains("shown", StringComparison.Ordinal);)
        {
            line = await lines.ReadLineAsync();
            Assert.DoesNotContain("hidden", line, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_health_names_no_other_database()
    {
        using var nodes = new ScriptedNodes(ScriptedNodes.Responds(200, """
            {"status":"red","later_field":"bank","problems":[
            {"code":"vnodes_leaderless","status":"red","message":"2 vnodes have no leader.","later_field":"bank"},
            {"code":"later_problem","status":"yellow","message":"A route of the database bank is broken."}]}
            """));
        await using var app = await StartAsync(options => options.Handler = nodes);

        var health = await app.CallAsync(Viewer, "GET cluster/health");

        Assert.DoesNotContain("bank", health.Body, StringComparison.Ordinal);
        Assert.Equal("2 vnodes have no leader.", (string?)health.Json["problems"]![0]!["message"]);
        Assert.Equal("later_problem", (string?)health.Json["problems"]![1]!["code"]);
    }

    [Fact]
    public async Task The_user_gets_only_the_scopes_that_the_key_has_for_the_database()
    {
        using var nodes = new ScriptedNodes(ScriptedNodes.Responds(
            200, """{"name":"key","scopes":["read:*","write:shop","admin:bank","cluster:admin"]}"""));
        await using var app = await StartAsync(options => options.Handler = nodes);

        var caller = await app.CallAsync(Operator, "GET whoami");

        Assert.Equal("""{"name":"operator","scopes":["read:shop","write:shop"]}""", caller.Body);
    }

    /// <summary>Sends each operation of the OpenAPI document, and returns those that arrive at a node.</summary>
    private static async Task<IEnumerable<string>> FindReachedAsync(string user, string database)
    {
        using var nodes = new ScriptedNodes(ScriptedNodes.Refuses(404, "E002"));
        await using var app = await StartAsync(options => options.Handler = nodes);
        var reached = new List<string>();
        foreach (var operation in RestDocument.Operations)
        {
            var ofDatabase = operation.Path.Replace("{db}", database, StringComparison.Ordinal);
            var path = Regex.Replace(ofDatabase, @"\{\w+\}", "x");
            nodes.Seen.Clear();

            var reply = await app.SendAsync(user, $"{operation.Method} /admin/jobs/api{path}");

            Assert.Equal(nodes.Seen.Count == 0 ? "E025" : "E002", reply.Code);
            reached.AddRange(nodes.Seen.Select(_ => operation.Id));
        }

        return reached.Order();
    }

    private static IEnumerable<string> FieldsIn(JsonNode? reference)
    {
        if (reference is null)
        {
            return [];
        }

        var schema = RestDocument.Resolve(reference).Schema;
        var fields = RestDocument.FieldsOf(schema);
        JsonNode?[] parts = [schema["items"], .. schema["oneOf"]?.AsArray() ?? [], .. fields.Select(one => one.Value)];
        return fields.Select(field => field.Key).Concat(parts.SelectMany(FieldsIn));
    }
}
