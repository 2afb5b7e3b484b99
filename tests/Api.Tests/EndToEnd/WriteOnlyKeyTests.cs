using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Access;
using TimeMachine.Api.Tests.Documents;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.EndToEnd;

/// <summary>Sends every operation of the OpenAPI document with a key that may change everything and read nothing.
/// Each one gets a database in which others have stored things under the names of its example.</summary>
public sealed class WriteOnlyKeyTests(WriteOnlyKeyTests.Cluster cluster) : IClassFixture<WriteOnlyKeyTests.Cluster>
{
    private const string Changer = "changer-0123456789";
    private const string Private = "private";
    private const string OperationId = "5f0c1c1e8f6a4b7f9d3e2a1b0c9d8e7f";
    private const string Error = "error code detail details type title status field reason limit scope";

    /// <summary>The fields that any response may have. They identify a thing, and describe no content.</summary>
    private const string Identity = "id db collection state version";

    private const string JobChange = "offset created trigger_time";
    private const string LimitsInForce = "key concurrency gap_ms fixed_limits";

    /// <summary>The defaults of the caller's own definition, and lists that must be empty.</summary>
    private const string OwnSchedule = "description warning "
        + "time_zone missed missed_window_ms overlap jitter_ms keep_last next skipped open_jobs finished_jobs filled";

    /// <summary>The further fields that an operation may show, beside those of its request. Add one only if it is the
    /// result of the caller's own change.</summary>
    private static readonly Dictionary<string, string> Results = new()
    {
        ["createJob"] = JobChange + " same_content",
        ["createJobs"] = JobChange + " same_content results index",
        ["gatherCalls"] = JobChange + " same_content results index body outcome attempts",
        ["putJob"] = JobChange,
        ["moveJob"] = JobChange,
        ["runJob"] = JobChange + " warning",
        ["redriveJob"] = JobChange,
        ["replayJob"] = JobChange,
        ["giveUpJob"] = JobChange,
        ["putLane"] = LimitsInForce,
        ["deleteLane"] = LimitsInForce,
        ["pullJobs"] = "route",
        ["deleteJob"] = "outcome attempts",
        ["startOperation"] = "action",
        ["stopOperation"] = "action",
        ["createSchedule"] = OwnSchedule,
        ["putSchedule"] = OwnSchedule,
        ["gatherScheduleCalls"] = OwnSchedule + " results index body",
        ["runSchedule"] = JobChange,
        ["backfillSchedule"] = "created_count",
        ["declareApplication"] = "changes refused warnings former_routes settled next_in_ms seen",
        ["testRoute"] = "ms",
        ["watchRoutes"] = "ready missing",
        ["extendLeases"] = "results",
        ["settleJobs"] = "results",
        ["whoAmI"] = "name scopes",
    };

    /// <summary>Requests that reach other responses than the example does.</summary>
    private static readonly Dictionary<string, string[]> OtherBodies = new()
    {
        ["createJob"] = ["""{"id":"swagger-1","delay_ms":600000,"route":"hook","meta":1}"""],
        ["gatherCalls"] = ["""[{"create":{"id":"swagger-1","delay_ms":1,"route":"hook"}},{"cancel":"swagger-2"}]"""],
        ["createSchedule"] = ["""{"id":"new","cron":"@yearly","route":"hook","meta":1}"""],
        ["gatherScheduleCalls"] =
            ["""[{"action":"get","id":"swagger-1"}]""", """[{"action":"delete","id":"swagger-2"}]"""],
        ["startOperation"] = ["""{"action":"move","by_ms":1,"all":true}"""],
        ["backfillSchedule"] = ["""{"from":"2001-01-01T00:00:00Z","to":"2020-01-01T00:00:00Z"}"""],
        ["patchSchedule"] = ["{}", """{"dialect":"aws"}"""],
        ["patchRoute"] = ["""{"backoff_initial_ms":3600000}"""],
        ["putRoute"] = ["""{"webhook_url":"http://127.0.0.1:9000/hook"}"""],
    };

    [Fact]
    public async Task No_operation_shows_what_others_have_stored()
    {
        var key = Keys.Header(Changer);
        var document = (await cluster.SendAsync("GET", "/swagger/v1/swagger.json")).Json;
        var findings = new List<string>();
        foreach (var form in SwaggerForm.All(document).Where(form => form.Operation["security"] is not null))
        {
            var path = form.Method == "GET" ? form.Path : await FillDatabaseAsync(form);
            foreach (var body in (string?[])[form.Body, .. OtherBodies.GetValueOrDefault(form.Id, [])])
            {
                foreach (var headers in HeadersOf(form, key, body))
                {
                    var answer = await cluster.SendAsync(form.Method, path, body, headers);
                    findings.AddRange(Judge(form, body, answer).Concat(MissingOf(document, form, answer))
                        .Select(finding => $"{form.Id} {answer.Status}: {finding}"));
                }
            }
        }

        Assert.True(findings.Count == 0, string.Join('\n', findings.Distinct()));
    }

    [Fact]
    public async Task A_repeated_write_does_not_show_a_later_definition()
    {
        const string Path = "/schedule/shop/orders/repeated";
        (string, string)[] headers = [Keys.Header(Keys.Writer), ("Idempotency-Key", "first")];
        await cluster.SendAsync("PUT", Path, """{"cron":"@yearly","route":"hook","meta":1}""", headers);
        await OkAsync("PUT", Path, $$"""{"cron":"@monthly","route":"hook","meta":"{{Private}}"}""");

        var repeat = await cluster.SendAsync("PUT", Path, """{"cron":"@yearly","route":"hook","meta":1}""", headers);

        Assert.Equal(("@yearly", "1"), ((string?)repeat.Json["cron"], $"{repeat.Json["meta"]}"));
    }

    [Theory]
    [InlineData("POST", "/job/warned/orders/a/move", """{"delay_ms":0}""", "paused")]
    [InlineData("PATCH", "/route/warned/hook", """{"headers":[{"name":"B","value":"2"}]}""", Private)]
    [InlineData("PUT", "/database/warned", "{}", "jobs_max")]
    public async Task Only_a_key_that_may_read_gets_a_warning_about_stored_data(
        string method, string path, string body, string stored)
    {
        var route = $$"""
            {"webhook_url":"{{cluster.Webhook}}","paused":true,"headers":[{"name":"{{Private}}","value":"1"}]}
            """;
        var texts = new List<string>();
        foreach (var headers in (IEnumerable<(string, string)[]>)[[], [Keys.Header(Changer)]])
        {
            await OkAsync("PUT", "/database/warned", """{"jobs_max":1000}""");
            await OkAsync("PUT", "/route/warned/hook", route);
            await OkAsync("PUT", "/job/warned/orders/a", """{"delay_ms":900000,"route":"hook","meta":1}""");

            var answer = await cluster.SendAsync(method, path, body, headers);

            Assert.Equal(200, answer.Status);
            texts.Add(answer.Text);
        }

        Assert.Equal([true, false], texts.Select(text => text.Contains(stored, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_key_that_may_also_read_the_database_gets_the_whole_response()
    {
        await OkAsync("PUT", "/schedule/shop/orders/whole", """{"cron":"@yearly","route":"hook","meta":7}""");
        var (reader, stranger) = (Keys.Header(Keys.Wide), Keys.Header(Changer));

        var whole = await cluster.SendAsync("POST", "/schedule/shop/orders/whole/pause", null, reader);
        var reduced = await cluster.SendAsync("POST", "/schedule/shop/orders/whole/pause", null, stranger);

        Assert.Equal(7, (int)whole.Json["meta"]!);
        Assert.Equal(
            $$"""{"id":"whole","db":"shop","collection":"orders","state":"paused","version":{{whole.Version}}}""",
            reduced.Text);
        Assert.Equal(whole.ETag, reduced.ETag);
    }

    /// <summary>A failed precondition, a request, its repeat, and the same request as a new one.</summary>
    private static IEnumerable<(string, string)[]> HeadersOf(SwaggerForm form, (string, string) key, string? body)
    {
        var names = form.Operation["parameters"]?.AsArray().Select(one => (string?)one!["name"]).ToList() ?? [];
        (string, string)[] named = [key, ("Idempotency-Key", Keys.HashOf($"{body}"))];
        return
        [
            .. names.Contains("If-Match") ? [[key, ("If-Match", "\"1\"")]] : Array.Empty<(string, string)[]>(),
            .. names.Contains("Idempotency-Key") ? [named, named] : Array.Empty<(string, string)[]>(),
            [key],
        ];
    }

    private static IEnumerable<string> Judge(SwaggerForm form, string? body, ApiAnswer answer)
    {
        var allowed = $"{Error} {Identity} {Results.GetValueOrDefault(form.Id)}".Split(' ')
            .Concat(NamesOf(JsonNode.Parse(body ?? "null")));
        return NamesOf(answer.Json).Except(allowed).Select(name => $"shows {name}")
            .Concat(answer.Text.Contains(Private, StringComparison.Ordinal) ? ["shows stored text"] : [])
            .Concat(form.Method == "GET" && form.Id != "whoAmI" && answer.Status != 403 ? ["is not refused"] : [])
            .Concat(answer.Json.AsObject()
                .Where(field => field is { Key: not ("results" or "scopes"), Value: JsonArray { Count: > 0 } })
                .Select(field => $"lists {field.Key}"));
    }

    private static IEnumerable<string> MissingOf(JsonNode document, SwaggerForm form, ApiAnswer answer)
    {
        var content = form.Operation["responses"]![$"{answer.Status}"]?["content"]![ApiHost.Json];
        var name = ((string?)content?["schema"]!["$ref"])?.Split('/')[^1];
        var required = name is null ? [] : document["components"]!["schemas"]![name]!["required"]!.AsArray();
        return required.Where(field => !answer.Json.AsObject().ContainsKey((string)field!))
            .Select(field => $"lacks {field}, which the document requires");
    }

    private static IEnumerable<string> NamesOf(JsonNode? json) => json switch
    {
        JsonObject fields => fields.SelectMany(field => NamesOf(field.Value).Append(field.Key)),
        JsonArray items => items.SelectMany(NamesOf),
        _ => [],
    };

    /// <summary>Returns the path of the example in its own database.</summary>
    private async Task<string> FillDatabaseAsync(SwaggerForm form)
    {
        var db = form.Id;
        var route = $$"""{"webhook_url":"{{cluster.Webhook}}{{Private}}","paused":true}""";
        await OkAsync("PUT", $"/route/{db}/hook", route);
        await OkAsync("PUT", $"/route/{db}/swagger-webhook", route);
        route = form.Id == "watchRoutes" ? """{"type":"pull","paused":true}""" : route;
        foreach (var id in (string[])["swagger-1", "swagger-2"])
        {
            var content = $$"""
                "route":"{{id}}","meta":"{{Private}}"
                """;
            await OkAsync("PUT", $"/route/{db}/{id}", route);
            await OkAsync(
                "PUT", $"/job/{db}/orders/{id}", $$"""{"delay_ms":900000,"tags":{"{{Private}}":"1"},{{content}}}""");
            await OkAsync("PUT", $"/schedule/{db}/orders/{id}", $$"""{"cron":"@daily",{{content}}}""");
            await OkAsync("POST", $"/schedule/{db}/orders/{id}/run", null);
        }

        var path = form.Path.Replace("/demo", "/" + db, StringComparison.Ordinal);
        if (!path.Contains(OperationId, StringComparison.Ordinal))
        {
            return path;
        }

        var operation = await OkAsync(
            "POST", $"/operation/{db}", $$$"""{"action":"cancel","filter":{"collection":"{{{Private}}}"}}""");
        return path.Replace(OperationId, (string?)operation["id"], StringComparison.Ordinal);
    }

    private async Task<JsonNode> OkAsync(string method, string path, string? body)
    {
        var answer = await cluster.SendAsync(method, path, body);
        Assert.True(answer.Status is 200 or 201, $"{method} {path}: {answer.Text}");
        return answer.Json;
    }

    /// <summary>Requests without a key may do everything.</summary>
    public sealed class Cluster : RealCluster
    {
        protected override ApiOptions Options
        {
            get
            {
                var options = Keys.Options(allowsAnonymous: true);
                options.Keys.Add(new ApiKeyOptions
                {
                    Name = "changer",
                    Sha256 = Keys.HashOf(Changer),
                    Scopes = { "write:*", "admin:*", "cluster:admin", "read:other" },
                });
                return options;
            }
        }
    }
}
