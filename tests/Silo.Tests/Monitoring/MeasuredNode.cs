using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using TimeMachine.Cli.Local;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Monitoring;

/// <summary>The metrics of a node that has delivered a job of one route, and given up a job of another.</summary>
public sealed partial class MeasuredNode : IAsyncLifetime
{
    private readonly Dictionary<string, HashSet<string>> _labels = [];

    /// <summary>The text of <c>/metrics</c>.</summary>
    public string Text { get; private set; } = "";

    /// <summary>The labels of each metric.</summary>
    public IReadOnlyDictionary<string, HashSet<string>> Labels => _labels;

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        using var place = new NodePlace();
        using var authority = new TestAuthority("cluster");
        var tls = authority.Certify("node", 1);
        await using var node = new RunningNode(
            place,
            "--Webhooks:AllowLoopback=true",
            $"--Backup:Directory={Path.Combine(place.Path, "backups")}",
            $"--Tls:AuthorityFile={tls.AuthorityFile}",
            $"--Tls:CertificateFile={tls.CertificateFile}",
            $"--Tls:KeyFile={tls.KeyFile}");
        await using var recipient = await Recipient.StartAsync(port: 0, AnswerAsync);
        await node.WaitUntilReadyAsync();
        foreach (var route in new[] { "good", "bad" })
        {
            await SendAsync(node, HttpMethod.Put, $"/route/shop/{route}", string.Create(
                CultureInfo.InvariantCulture,
                $$"""{"webhook_url":"{{recipient.Url}}/{{route}}","attempts_max":1,"timeout_ms":60000}"""));
            await SendAsync(
                node, HttpMethod.Post, "/job/shop/orders", $$"""{"delay_ms":0,"route":"{{route}}","meta":1}""");
        }

        await node.Probe.WaitForAsync(
            "/metrics", static () => false, "timemachine_jobs_dead_total{db=\"shop\",route=\"bad\"} 1\n");
        await node.Probe.WaitForAsync("/metrics", static () => false, "route=\"good\",status=\"2xx\"} 1\n");
        await node.Probe.WaitForAsync("/metrics", static () => false, "\ntimemachine_undecided_jobs 1\n");
        await node.Probe.WaitForAsync("/metrics", static () => false, "timemachine_jobs_pending{db=\"shop\"}");
        await node.Probe.WaitForAsync("/metrics", static () => false, "timemachine_cluster_health 1\n");
        await node.WaitForNewestLevelAsync();
        await SendAsync(node, HttpMethod.Put, "/route/shop/work", """{"type":"pull"}""");
        await node.Probe.WaitForAsync("/metrics", static () => false, "timemachine_route_workers{");
        await SendAsync(node, HttpMethod.Post, "/backup/record", "");
        await node.Probe.WaitForAsync("/metrics", static () => false, "\ntimemachine_backup_age_seconds ");
        await node.Probe.WaitForAsync("/metrics", static () => false, "\ntimemachine_backup_problem{");
        (_, Text) = await node.Probe.GetAsync("/metrics");
        foreach (Match line in Sample().Matches(Text))
        {
            var name = HistogramPart().Replace(line.Groups["name"].Value, "");
            _labels.TryAdd(name, []);
            _labels[name].UnionWith(line.Groups["label"].Captures.Select(static label => label.Value));
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Removes what the name of a histogram has behind it in queries.</summary>
    public static string WithoutPart(string name) => HistogramPart().Replace(name, "");

    private static Task AnswerAsync(HttpContext http)
    {
        var isBad = http.Request.Path.Value!.EndsWith("/bad", StringComparison.Ordinal);
        http.Response.StatusCode = isBad ? StatusCodes.Status500InternalServerError : StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    private static Task<string> SendAsync(RunningNode node, HttpMethod method, string path, string body) =>
        node.Probe.SendPatientlyAsync(method, path, body);

    [GeneratedRegex("(?<=_seconds)_(bucket|count|sum)$")]
    private static partial Regex HistogramPart();

    [GeneratedRegex("""^(?<name>\w+)(\{(?:(?<label>\w+)="[^"]*",?)*\})? """, RegexOptions.Multiline)]
    private static partial Regex Sample();
}
