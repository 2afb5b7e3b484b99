using System.Text.Json.Nodes;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>Compares the golden OpenAPI document, which Api.Tests holds equal to the served one, with each release.
/// </summary>
public sealed class OpenApiGuardTests
{
    private readonly JsonNode _today = JsonNode.Parse(
        File.ReadAllText(Path.Combine(Repository.Root, "tests", "Api.Tests", "Documents", "openapi.golden.json")))!;

    [Theory]
    [MemberData(nameof(Release.Names), MemberType = typeof(Release))]
    public void Every_operation_parameter_and_field_of_a_release_is_there(string release) =>
        Release.AssertKept(FindBreaks(release));

    /// <summary>The path leads to a member of today's document. It gets the value, or is removed.</summary>
    [Theory]
    [InlineData("paths /cluster/servers", null, "GET /cluster/servers is gone")]
    [InlineData("paths /cluster get operationId", "\"other\"", "GET /cluster has another operationId")]
    [InlineData("paths /route/{db}/{id} delete parameters", "[]", "DELETE /route/{db}/{id} query force is gone")]
    [InlineData("paths /route/{db} post responses 201", null, "POST /route/{db} 201 is gone")]
    [InlineData("paths /route/{db} post responses 201 headers", null, "POST /route/{db} 201 header ETag is gone")]
    [InlineData("ClusterConfiguration properties shards", null, "POST /cluster/configure body.shards is gone")]
    [InlineData("ClusterConfiguration properties shards maximum", "9", "body.shards has a stricter maximum")]
    [InlineData("ClusterConfiguration required", """["vnodes"]""", "body.vnodes has become required")]
    [InlineData("Node properties alive", null, "GET /cluster 200.nodes[].alive is gone")]
    [InlineData("Node properties alive type", "\"string\"", "200.nodes[].alive as boolean is gone")]
    [InlineData("Node required", "[]", "200.nodes[].alive has become optional")]
    [InlineData("Problem properties code", null, "error.code is gone")]
    [InlineData("JobState enum", """["dead"]""", "200.state=scheduled is gone")]
    public void A_change_that_breaks_a_program_is_found(string path, string? value, string expected)
    {
        var names = path.Split(' ');
        var start = names[0] == "paths" ? _today : _today["components"]!["schemas"]!;
        var parent = names[..^1].Aggregate(start, (node, name) => node[name]!).AsObject();
        Assert.True(parent.Remove(names[^1]));
        if (value is not null)
        {
            parent[names[^1]] = JsonNode.Parse(value);
        }

        Assert.Contains(FindBreaks("0b0856d"), found => found.EndsWith(expected, StringComparison.Ordinal));
    }

    private IEnumerable<string> FindBreaks(string name)
    {
        var release = new Release(name);
        return release.WithoutSuperseded(
            new OpenApiComparison(JsonNode.Parse(release.Text("openapi.json"))!, _today).FindBreaks());
    }
}
