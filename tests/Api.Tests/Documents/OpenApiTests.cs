using System.Net;
using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Documents;

/// <summary>The OpenAPI document is what is served, and each operation can be called by it alone.</summary>
public sealed class OpenApiTests : IAsyncLifetime
{
    private const string DocumentPath = "/swagger/v1/swagger.json";
    private const string GoldenName = "openapi.golden.json";
    private const string Reference = "#/components/schemas/";

    /// <summary>Bodies for the operations whose examples are refused, or are dry runs.</summary>
    private static readonly Dictionary<string, string?> Working = new()
    {
        ["startOperation"] = """{"action":"redrive","filter":{"route":"hook"}}""",
        ["configureCluster"] = """{"vnodes":64,"replicas":2}""",
        ["joinCluster"] = """{"node_id":"node3"}""",
        ["removeFromCluster"] = """{"node_id":"node3"}""",
        ["forgetNode"] = """{"node_id":"node3"}""",
    };

    private ApiHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ApiHost.StartAsync();
        await _host.SendAsync("PUT", "/route/demo/swagger-webhook", """{"webhook_url":"https://shop.example/"}""");
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task The_document_is_the_golden_one()
    {
        var answer = await _host.SendAsync("GET", DocumentPath);

        var golden = Path.Combine(Repository.Root, "Api", "Documents", GoldenName);
        var actual = Path.Combine(AppContext.BaseDirectory, GoldenName);
        await File.WriteAllBytesAsync(actual, answer.Body, TestContext.Current.CancellationToken);
        var expected = await File.ReadAllTextAsync(golden, TestContext.Current.CancellationToken);
        Assert.True(
            expected.Trim() == answer.Text.Trim(), $"The document changed. If that is meant: cp {actual} {golden}");
    }

    [Fact]
    public async Task Every_operation_answers_as_the_document_says()
    {
        foreach (var command in await CurlCommand.OfReadmeAsync(Repository.Root))
        {
            await _host.SendAsync(command.Method, command.Path, command.Body);
        }

        var document = (await _host.SendAsync("GET", DocumentPath)).Json;
        var (keyId, operationId) = ("", "");
        foreach (var form in SwaggerForm.All(document))
        {
            if (form.Id == "redriveJob")
            {
                await _host.SendAsync("PUT", "/job/demo/orders/swagger-2", """{"delay_ms":0,"route":"hook"}""");
                await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1), HttpStatusCode.Gone);
                await _host.SendAsync("PUT", "/database/demo", """{"keep_delivered":true}""");
            }
            else if (form.Id == "replayJob")
            {
                await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1), HttpStatusCode.OK);
            }
            else if (form.Id == "giveUpJob")
            {
                await _host.SendAsync("PUT", "/job/demo/orders/swagger-failed", """{"delay_ms":0,"route":"hook"}""");
                await _host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1), HttpStatusCode.InternalServerError);
            }

            // The key and the operation that earlier forms have made.
            var path = form.Path.Replace("settings%3Afirst", keyId, StringComparison.Ordinal)
                .Replace("/NAME/", "/node2/", StringComparison.Ordinal)
                .Replace("5f0c1c1e8f6a4b7f9d3e2a1b0c9d8e7f", operationId, StringComparison.Ordinal);
            var answer = await _host.SendAsync(form.Method, path, Working.GetValueOrDefault(form.Id, form.Body));
            keyId = form.Id == "createKey" ? $"{answer.Json["id"]}" : keyId;
            operationId = form.Id == "startOperation" ? $"{answer.Json["id"]}" : operationId;

            Assert.True(answer.Status is 200 or 201, $"{form.Id}: {answer.Status} {answer.Text}");
            AssertIs(document, form.Operation["responses"]![$"{answer.Status}"]!, answer, form.Id);
        }
    }

    [Fact]
    public async Task An_absent_field_may_also_be_null()
    {
        await _host.SendAsync("PUT", "/route/demo/hook", """{"webhook_url":"https://shop.example/"}""");
        await _host.SendAsync("PUT", "/job/demo/orders/swagger-2", """{"delay_ms":600000,"route":"hook"}""");
        var document = (await _host.SendAsync("GET", DocumentPath)).Json;
        var count = 0;

        foreach (var form in SwaggerForm.All(document).Where(form => form.Body?.StartsWith('{') == true))
        {
            var body = JsonNode.Parse(Working.GetValueOrDefault(form.Id, form.Body)!)!.AsObject();
            foreach (var (name, schema) in PropertiesOf(document, form.Operation))
            {
                // Without "nullable", the field takes any value, and null is one.
                if (!body.ContainsKey(name) && (schema!["nullable"] ?? schema["oneOf"]?[0]!["nullable"]) is not null)
                {
                    body[name] = null;
                    count++;
                }
            }

            var path = form.Path.Replace("/NAME/", "/node2/", StringComparison.Ordinal);
            var answer = await _host.SendAsync(form.Method, path, body.ToJsonString());

            Assert.True(answer.Status is 200 or 201, $"{form.Id}: {body.ToJsonString()} {answer.Text}");
        }

        Assert.InRange(count, 50, 1_000);
    }

    [Fact]
    public async Task Every_error_has_its_own_example()
    {
        var document = (await _host.SendAsync("GET", DocumentPath)).Json;

        foreach (var form in SwaggerForm.All(document))
        {
            var errors = form.Operation["responses"]!.AsObject().Where(response => response.Key[0] != '2').ToList();
            foreach (var (status, response) in errors)
            {
                var content = response!["content"]!["application/problem+json"]!;
                Assert.Equal(Reference + "Problem", (string?)content["schema"]!["$ref"]);
                foreach (var (code, example) in content["examples"]!.AsObject())
                {
                    var shared = document["components"]!["examples"]!;
                    var value = (example!["$ref"] is null ? example : shared[code]!)["value"]!;
                    var own = $"{value["status"]}";
                    Assert.Equal(code, (string?)value["code"]);
                    Assert.Equal(errors.Exists(error => error.Key == own) ? own : "default", status);
                }
            }

            // Each further response makes the page longer.
            Assert.InRange(errors.Count, 2, 6);
        }
    }

    [Fact]
    public async Task Every_reference_leads_to_a_schema_and_every_schema_is_used()
    {
        var answer = await _host.SendAsync("GET", DocumentPath);

        var names = answer.Json["components"]!["schemas"]!.AsObject().Select(schema => schema.Key).ToList();

        Assert.All(names, name => Assert.Contains(Reference + name + "\"", answer.Text, StringComparison.Ordinal));
        var used = answer.Text.Split(Reference).Skip(1)
            .Select(rest => rest[..rest.IndexOf('"', StringComparison.Ordinal)]);
        Assert.Empty(used.Except(names));
    }

    [Fact]
    public async Task The_page_for_people_is_served_with_all_that_it_needs()
    {
        var page = await _host.SendAsync("GET", "/swagger/index.html");
        var script = await _host.SendAsync("GET", "/swagger/swagger-ui-bundle.js");
        var root = await _host.SendAsync("GET", "/swagger");

        Assert.Equal((200, 200), (page.Status, script.Status));
        Assert.Contains("Time Machine DB", page.Text, StringComparison.Ordinal);
        Assert.Contains(Api.Documents.PageStyle.Html, page.Text, StringComparison.Ordinal);
        Assert.Equal(200, root.Status);
    }

    private static JsonObject PropertiesOf(JsonNode document, JsonNode operation) =>
        SchemaOf(document, SwaggerForm.JsonOf(operation)!["schema"]!)["properties"]!.AsObject();

    private static void AssertIs(JsonNode document, JsonNode response, ApiAnswer answer, string operation)
    {
        var schema = SchemaOf(document, response["content"]!["application/json"]!["schema"]!);
        var known = schema["properties"]!.AsObject().Select(property => property.Key).ToList();
        var sent = answer.Json.AsObject().Select(property => property.Key).ToList();
        Assert.True(!sent.Except(known).Any(), $"{operation} answers with unknown fields: {answer.Text}");
        var required = schema["required"]!.AsArray().Select(name => (string)name!);
        Assert.True(!required.Except(sent).Any(), $"{operation} answers without required fields: {answer.Text}");
    }

    private static JsonNode SchemaOf(JsonNode document, JsonNode schema) => (string?)schema["$ref"] is { } name
        ? document["components"]!["schemas"]![name[Reference.Length..]]!
        : schema;
}
