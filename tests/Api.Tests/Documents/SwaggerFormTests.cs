using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using TimeMachine.Api.Endpoints;
using TimeMachine.Api.Tests.EndToEnd;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Documents;

/// <summary>People try Swagger UI on the cluster that they have, and send its forms unchanged.</summary>
public sealed partial class SwaggerFormTests(RealCluster cluster) : IClassFixture<RealCluster>
{
    private const string DocumentPath = "/swagger/v1/swagger.json";

    /// <summary>An example that would succeed would change something that exists, or needs a dead job or a recipient.
    /// </summary>
    private static readonly Dictionary<string, (int, string)> Refused = new()
    {
        ["redriveJob"] = (409, "E008"),
        ["replayJob"] = (409, "E008"),
        ["giveUpJob"] = (404, "E002"),
        ["testRoute"] = (404, "E010"),
        ["getOperation"] = (404, "E080"),
        ["stopOperation"] = (404, "E080"),
        ["configureCluster"] = (409, "E030"),
        ["joinCluster"] = (404, "E032"),
        ["removeFromCluster"] = (404, "E032"),
        ["forgetNode"] = (404, "E032"),
        ["checkNodeStop"] = (404, "E032"),
        ["drainNode"] = (404, "E032"),
        ["endDrain"] = (404, "E032"),
        ["getKey"] = (404, "E060"),
        ["deleteKey"] = (404, "E060"),
    };

    [Fact]
    public async Task No_form_that_is_sent_unchanged_changes_what_exists()
    {
        await using var host = await ApiHost.StartEmptyAsync();
        foreach (var command in await CurlCommand.OfReadmeAsync(Repository.Root))
        {
            await host.SendAsync(command.Method, command.Path, command.Body);
        }

        await host.SendAsync("PUT", "/database/demo", """{"jobs_max":1000}""");
        var before = await SnapshotAsync(host);
        var forms = SwaggerForm.All((await host.SendAsync("GET", DocumentPath)).Json);

        foreach (var form in forms)
        {
            var answer = await host.SendAsync(form.Method, form.Path, form.Body);

            AssertExpected(form, answer);
            var after = await SnapshotAsync(host);
            var changed = before.Where(part => !JsonNode.DeepEquals(part.Value, after.GetValueOrDefault(part.Key)));
            Assert.True(!changed.Any(), $"{form.Id} changed {string.Join(", ", changed.Select(part => part.Key))}");
        }

        var operations = host.Endpoints.Count(endpoint => endpoint.Metadata.GetMetadata<Operation>() is not null);
        Assert.Equal(operations, forms.Count);
        Assert.InRange(before.Count, 5, 100);
    }

    [Fact]
    public async Task On_a_real_cluster_the_forms_succeed_in_their_order_and_leave_room_for_the_readme()
    {
        foreach (var form in SwaggerForm.All((await cluster.SendAsync("GET", DocumentPath)).Json))
        {
            AssertExpected(form, await cluster.SendAsync(form.Method, form.Path, form.Body));
        }

        foreach (var command in await CurlCommand.OfReadmeAsync(Repository.Root))
        {
            var made = await cluster.SendAsync(command.Method, command.Path, command.Body);
            Assert.True(made.Status == 201, made.Text);
        }
    }

    [Fact]
    public async Task The_examples_of_errors_are_what_a_real_cluster_answers()
    {
        const string jobs = "/job/shop/errors";
        const string job = """{"id":"a","delay_ms":0,"route":"hook","meta":1}""";
        await cluster.SendAsync("POST", jobs, job);
        await cluster.UntilAsync(jobs + "/a", "delivered");
        await cluster.SendAsync("PUT", jobs + "/b", """{"delay_ms":3600000,"route":"hook","meta":1}""");

        ApiAnswer[] answers =
        [
            await cluster.SendAsync("GET", jobs + "/none"),
            await cluster.SendAsync("POST", jobs, job),
            await cluster.SendAsync("DELETE", jobs + "/b", null, ("If-Match", "\"1\"")),
            await cluster.SendAsync("DELETE", jobs + "/a"),
            await cluster.SendAsync("POST", jobs + "/a/run"),
            await cluster.SendAsync("POST", jobs + "/b/redrive"),
            await cluster.SendAsync("GET", "/route/shop/none"),
            await cluster.SendAsync("DELETE", "/route/shop/hook"),
            await cluster.SendAsync("POST", "/route/shop", """{"id":"hook","webhook_url":"https://b.example/"}"""),
            await cluster.SendAsync("POST", "/cluster/configure", """{"vnodes":1,"replicas":3}"""),
            await cluster.SendAsync("POST", "/cluster/remove", """{"node_id":"NAME"}"""),
        ];

        var examples = (await cluster.SendAsync("GET", DocumentPath)).Json["components"]!["examples"]!;
        Assert.All(answers, answer => Assert.Equal(
            WithoutNumbers(examples[answer.Code!]!["value"]!), WithoutNumbers(answer.Json)));
        Assert.Equal(answers.Length, answers.DistinctBy(answer => answer.Code).Count());
    }

    private static string WithoutNumbers(JsonNode json) => Number().Replace(json.ToJsonString(), "0");

    [GeneratedRegex(@"\d+")]
    private static partial Regex Number();

    private static void AssertExpected(SwaggerForm form, ApiAnswer answer)
    {
        var isAsExpected = Refused.TryGetValue(form.Id, out var refusal)
            ? (answer.Status, answer.Code) == refusal
            : answer.Status is 200 or 201;
        Assert.True(isAsExpected, $"{form.Id}: {answer.Status} {answer.Text}");
    }

    /// <summary>What exists: jobs, routes, limits and the plan of the cluster.</summary>
    private static async Task<Dictionary<string, JsonNode?>> SnapshotAsync(ApiHost host)
    {
        var parts = new Dictionary<string, JsonNode?>();
        foreach (var path in (string[])["/cluster", "/database/demo", "/route/demo", "/job/demo/orders"])
        {
            foreach (var (name, value) in (await host.SendAsync("GET", path)).Json.AsObject())
            {
                // The usage of a database grows with the jobs that the forms add.
                if (name == "usage")
                {
                    continue;
                }

                if (value is not JsonArray list)
                {
                    parts[$"{path} {name}"] = value;
                    continue;
                }

                // An entry has the same key later, whatever was added before it.
                foreach (var entry in list)
                {
                    parts[$"{path} {name} {entry!["id"] ?? entry["node_id"] ?? entry["number"]}"] = entry;
                }
            }
        }

        return parts;
    }
}
