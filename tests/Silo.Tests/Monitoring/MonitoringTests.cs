using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace TimeMachine.Silo.Tests.Monitoring;

/// <summary>The dashboard and the alert rules fit the metrics of a node.</summary>
public sealed partial class MonitoringTests(MeasuredNode node) : IClassFixture<MeasuredNode>
{
    private static readonly string Files = Path.Combine(Repository.Root, "deploy", "monitoring");

    /// <summary>Prometheus adds them.</summary>
    private static readonly string[] AddedLabels = ["instance", "job", "le"];

    [Fact]
    public void The_metrics_say_which_route_fails_and_why()
    {
        Assert.Contains(
            """
            timemachine_attempts_total{db="shop",outcome="refused",route="bad",status="5xx"} 1

            """,
            node.Text,
            StringComparison.Ordinal);
        Assert.Contains(
            """
            timemachine_attempts_total{db="shop",outcome="refused",route="good",status="5xx"} 0

            """,
            node.Text,
            StringComparison.Ordinal);
        Assert.Contains(
            "timemachine_jobs_dead_total{db=\"shop\",route=\"good\"} 0\n", node.Text, StringComparison.Ordinal);
        Assert.Contains("timemachine_jobs_created_total 2\n", node.Text, StringComparison.Ordinal);
    }

    [Fact, Extended]
    public Task Promtool_accepts_the_metrics() => Promtool.CheckAsync(Files, node.Text, "check", "metrics");

    [Fact, Extended]
    public Task Promtool_accepts_the_alert_rules() =>
        Promtool.CheckAsync(Files, "", "test", "rules", "alerts.test.yml");

    [Fact, Extended]
    public async Task Promtool_accepts_the_queries_of_the_dashboard()
    {
        var directory = Directory.CreateTempSubdirectory("time-machine-rules-").FullName;
        try
        {
            var rules = Queries().Select(static (query, i) =>
                $"  - {{ record: 'query:{i}', expr: '{query.Replace("$__rate_interval", "5m")}' }}");
            await File.WriteAllLinesAsync(
                Path.Combine(directory, "rules.yml"),
                ["groups:", "- name: dashboard", "  rules:", .. rules],
                TestContext.Current.CancellationToken);

            await Promtool.CheckAsync(directory, "", "check", "rules", "rules.yml");
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Fact]
    public void Every_metric_is_documented()
    {
        var page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "metrics.md"))
            + File.ReadAllText(Path.Combine(Repository.Root, "docs", "develop", "resources.md"));

        Assert.DoesNotContain(
            node.Labels.Keys.Where(static name => name.StartsWith("timemachine_", StringComparison.Ordinal)),
            name => !page.Contains($"`{name}`", StringComparison.Ordinal));
    }

    [Fact]
    public void Every_metric_and_label_of_dashboard_and_alert_rules_exists()
    {
        var alerts = Alert().Matches(File.ReadAllText(Path.Combine(Files, "alerts.yml")));
        Assert.InRange(alerts.Count, 11, 100);
        var queries = Queries().ToList();
        Assert.InRange(queries.Count, 20, 200);

        Assert.Empty(queries.Concat(alerts.Select(static alert => alert.Value)).SelectMany(Missing));
    }

    [Theory]
    [InlineData("sum by (route) (rate(timemachine_none_total[5m]))", "timemachine_none_total", "route")]
    [InlineData("timemachine_ready{color=\"red\"}", "timemachine_ready color")]
    [InlineData("max by (color) (timemachine_ready)", "color")]
    public void A_missing_metric_or_label_is_found(string query, params string[] missing)
    {
        Assert.Equal(missing, Missing(query));
    }

    /// <summary>Finds what a query names and the node does not have: metrics, labels in their braces, and labels that
    /// the query groups by or shows.</summary>
    private IEnumerable<string> Missing(string query)
    {
        var known = new HashSet<string>(AddedLabels);
        foreach (Match match in Metric().Matches(query))
        {
            var name = match.Groups["name"].Value;
            if (!node.Labels.TryGetValue(MeasuredNode.WithoutPart(name), out var labels))
            {
                yield return name;
                continue;
            }

            known.UnionWith(labels);
            foreach (var label in match.Groups["label"].Captures.Select(static label => label.Value))
            {
                if (!labels.Contains(label) && !AddedLabels.Contains(label))
                {
                    yield return $"{name} {label}";
                }
            }
        }

        var named = Grouping().Matches(query).SelectMany(static match => match.Groups["label"].Captures)
            .Select(static label => label.Value);
        foreach (var label in named.Where(label => !known.Contains(label)).Distinct())
        {
            yield return label;
        }
    }

    private static IEnumerable<string> Queries()
    {
        var dashboard = JsonNode.Parse(File.ReadAllText(Path.Combine(Files, "dashboard.json")))!;
        return dashboard["panels"]!.AsArray().SelectMany(static panel => panel!["targets"]?.AsArray() ?? [])
            .Select(static target => (string)target!["expr"]!);
    }

    [GeneratedRegex(@"- alert: (?:.+\n?)+?(?=\s+- alert: |\z)")]
    private static partial Regex Alert();

    [GeneratedRegex("""\b(?<name>timemachine_\w+)(\{(?:(?<label>\w+)\s*(?:=~|!~|!=|=)\s*"[^"]*"(?:,\s*)?)*\})?""")]
    private static partial Regex Metric();

    [GeneratedRegex(@"\b(?:by|on|without) \((?:(?<label>\w+)(?:, )?)+\)|\$labels\.(?<label>\w+)")]
    private static partial Regex Grouping();
}
