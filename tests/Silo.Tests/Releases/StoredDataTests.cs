using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using TimeMachine.Cli.Local;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;
using TimeMachine.Silo.Tests.Sql;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>What each release has stored opens, whole.</summary>
/// <remarks>It has its own server, so that it runs beside the other tests of PostgreSQL.</remarks>
[Extended]
public sealed partial class StoredDataTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private readonly ConcurrentDictionary<string, TaskCompletionSource<Webhook>> _webhooks = new();

    public static TheoryData<string> Releases => [.. Recorded];

    public static TheoryData<string> ArchivesWithBackups =>
    [
        .. Recorded.Except(["0b0856d"]).Select(static release => RecordedCluster.ArchiveOf(release, "sqlite")),
        "4a81d59b-killed.tar.gz",
        "b014f0a9-killed.tar.gz",
    ];

    private static IEnumerable<string> Recorded =>
        Directory.GetDirectories(Path.Combine(Repository.Root, "tests", "Releases"))
            .Where(static path => Directory.Exists(Path.Combine(path, "data")))
            .Select(static path => Path.GetFileName(path)).Order();

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task The_jobs_of_a_release_read_the_same_and_are_sent_with_their_old_secrets(string release)
    {
        await using var recipient = await Recipient.StartAsync(port: 0, ReceiveAsync);
        await using var cluster = new RecordedCluster(release, "sqlite") { More = [Through(recipient)] };

        await cluster.StartAsync(Minute);

        if (cluster.Expected["attempts"] is { } attempts)
        {
            await AssertHistoryAsync(attempts, cluster.Nodes[0]);
        }

        await AssertWholeAsync(cluster);
        if (cluster.Expected["level_5"] is not null)
        {
            await AssertForgottenAsync(cluster);
        }

        // The job "open" had a request open when the old cluster stopped. Its recipient must recognize the repeat.
        await ResumeAsync(cluster.Nodes[0], "later", "silent");
        Assert.Equal((string)cluster.Expected["open_webhook_id"]!, (await WebhookOfAsync("open")).Id);
        Assert.False(_webhooks.ContainsKey("later"));
        await cluster.StopAsync();
        await cluster.StartAsync(TimeSpan.FromHours(2));
        AssertSigned(cluster, await WebhookOfAsync("later"));
        AssertSigned(cluster, await WebhookOfAsync("later-2"));
        var plan = await new SqlClient(cluster.Sqlite)
            .ReadAsync("SELECT CAST(PayloadBinary AS text) FROM OrleansStorage");
        Assert.DoesNotContain("TimeMachine", Assert.Single(plan), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task The_PostgreSQL_database_of_a_release_opens(string release)
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var cluster = new RecordedCluster(release, "postgresql");
        var dump = await File.ReadAllTextAsync(cluster.PathOf("cluster.sql"), TestContext.Current.CancellationToken);
        await new SqlClient(database).ReadAsync(dump + "RESET ALL; CREATE PUBLICATION everything FOR ALL TABLES;");
        cluster.Sql = ["--Sql:Provider=postgresql", $"--Sql:ConnectionString={database.ConnectionString}"];

        await cluster.StartAsync(Minute);

        await AssertReadsAsync(cluster, cluster.Nodes[0]);
    }

    [Theory]
    [MemberData(nameof(ArchivesWithBackups))]
    public async Task The_backup_of_a_release_is_restored(string archive)
    {
        await using var recipient = await Recipient.StartAsync(port: 0, ReceiveAsync);
        await using var cluster = new RecordedCluster(archive);
        using var place = new NodePlace();
        await using var node = new RunningNode(
            place,
            cluster.TimeAfter(Minute),
            "--Webhooks:AllowLoopback=true",
            Through(recipient),
            $"--Encryption:KeyFile={cluster.PathOf("backup.key")}");
        await node.WaitForNewestLevelAsync();
        using var tm = new TmShell(new Uri(place.Url));

        await tm.OutputAsync($"backup restore '{cluster.PathOf("backup")}' --overdue send");

        // A restore gives routes and schedules new versions and pauses the routes. It also decides about overdue jobs.
        string[] left = ["/route/", "/schedule/", "/key", "/overdue", "/run", "/retrying", "/later"];
        await AssertReadsAsync(cluster, node, path => !left.Any(part => path.Contains(part, StringComparison.Ordinal)));
        await node.Probe.WaitForAsync("/schedule/shop/reports/yearly", static () => false, "Europe/Berlin");
        if (cluster.Expected["level_4"] is { } level4)
        {
            await AssertFieldsAsync(level4["restored"]!, node);
        }

        if (cluster.Expected["level_5"] is { } level5)
        {
            await AssertLevel5Async(level5["restored"]!, node);
        }

        if (cluster.Expected["level_6"] is { } level6)
        {
            await AssertFieldsAsync(level6["restored"]!, node);
        }

        if (cluster.Expected["level_7"] is { } level7)
        {
            await AssertFieldsAsync(level7["restored"]!, node);
        }

        await ResumeAsync(node, "paused");
        await SendAsync(node, HttpMethod.Post, "/job/shop/orders/tagged/run", null);
        AssertSigned(cluster, await WebhookOfAsync("tagged"));
    }

    private static async Task AssertWholeAsync(RecordedCluster cluster)
    {
        await AssertReadsAsync(cluster, cluster.Nodes[2]);
        await AssertRepeatsAsync(cluster);
        if (cluster.Expected["lease"] is not null)
        {
            await AssertLeaseAsync(cluster.Expected, cluster.Nodes[0]);
        }

        if (cluster.Expected["level_4"] is { } level4)
        {
            await AssertLevel4Async(level4, cluster.Nodes[2]);
        }

        if (cluster.Expected["level_5"] is { } level5)
        {
            await AssertLevel5Async(level5["upgraded"]!, cluster.Nodes[2]);
        }

        if (cluster.Expected["level_6"] is { } level6)
        {
            await AssertLevel6Async(level6, cluster.Nodes[2]);
        }

        if (cluster.Expected["level_7"] is { } level7)
        {
            await AssertLevel7Async(level7["upgraded"]!, cluster.Nodes[2]);
        }
    }

    private static async Task AssertReadsAsync(
        RecordedCluster cluster, RunningNode node, Func<string, bool>? isKept = null)
    {
        var reads = cluster.Expected["reads"]!.AsObject().Where(read => isKept?.Invoke(read.Key) != false).ToList();
        Assert.True(reads.Count > 200, $"Only {reads.Count} reads were recorded.");
        foreach (var (path, expected) in reads)
        {
            AssertHas(expected, await SendAsync(node, HttpMethod.Get, path, null), path);
        }
    }

    /// <summary>A response may have gained fields, but has every old one with its value.</summary>
    private static void AssertHas(JsonNode? expected, JsonNode? actual, string place)
    {
        if (expected is JsonObject fields && actual is JsonObject)
        {
            fields.ToList().ForEach(field => AssertHas(field.Value, actual[field.Key], $"{place} {field.Key}"));
        }
        else if (expected is JsonArray items && (actual as JsonArray)?.Count == items.Count)
        {
            items.Index().ToList().ForEach(item => AssertHas(item.Item, actual![item.Index], $"{place} {item.Index}"));
        }
        else
        {
            Assert.True(JsonNode.DeepEquals(expected, actual), $"{place} was {expected}, and is {actual}.");
        }
    }

    private static async Task AssertRepeatsAsync(RecordedCluster cluster)
    {
        foreach (var repeat in cluster.Expected["repeats"]!.AsArray())
        {
            var method = new HttpMethod((string)repeat!["method"]!);
            var response = await SendAsync(
                cluster.Nodes[0], method, (string)repeat["path"]!, repeat["body"]?.ToJsonString(), "the-key");
            Assert.Equal((long)repeat["version"]!, (long)response["version"]!);
        }
    }

    /// <summary>A node saves its history once a minute and when it stops, so a kill can lose the last attempts.
    /// </summary>
    private static async Task AssertHistoryAsync(JsonNode attempts, RunningNode node)
    {
        const string path = "/activity/shop/history?route=explains";
        await node.Probe.WaitForAsync(path, static () => false, "explained");
        var history = await SendAsync(node, HttpMethod.Get, path, null);
        AssertHas(attempts, history["attempts"], "the history");
    }

    private static async Task AssertLeaseAsync(JsonNode expected, RunningNode node)
    {
        var report = $$"""{"jobs":[{"lease":"{{expected["lease"]}}","outcome":"done"}]}""";
        await node.Probe.PostAsWorkerAsync("/route/shop/pulled/settle", report);
        var job = await SendAsync(node, HttpMethod.Get, "/job/shop/orders/leased", null);
        Assert.Equal("delivered", (string?)job["state"]);
    }

    /// <summary>When the recorded leases end, a successor replaces its job and a lane moves on.</summary>
    private static async Task AssertLevel4Async(JsonNode expected, RunningNode node)
    {
        await AssertFieldsAsync(expected["upgraded"]!, node);

        foreach (var lease in expected["leases"]!.AsArray())
        {
            var report = $$"""{"jobs":[{"lease":"{{lease}}","outcome":"done"}]}""";
            await node.Probe.PostAsWorkerAsync("/route/shop/pulled/settle", report);
        }

        await AssertFieldsAsync(expected["settled"]!, node);
        await node.Probe.WaitForAsync("/job/shop/flow/%7Blane%7D12", static () => false, "\"blocked_by\":\"{lane}1\"");
    }

    /// <summary>Also uncovers what no read shows: a successor's content, and the limits that fixed ones hide.</summary>
    private static async Task AssertLevel5Async(JsonNode reads, RunningNode node)
    {
        await AssertFieldsAsync(reads, node);

        await SendAsync(node, HttpMethod.Post, "/job/shop/flow/followed/give-up", null);
        var successor = await SendAsync(node, HttpMethod.Get, "/job/shop/flow/followed", null);
        Assert.Equal(2, (int)successor["meta"]!);

        var lane = await SendAsync(node, HttpMethod.Delete, "/lane/shop/flow/fixed", null);
        Assert.Equal(3, (int)lane["concurrency"]!);
    }

    /// <summary>The attempt without a time limit goes on, and its worker can end it.</summary>
    private static async Task AssertLevel6Async(JsonNode expected, RunningNode node)
    {
        await AssertFieldsAsync(expected["upgraded"]!, node);

        var report = $$"""{"jobs":[{"lease":"{{expected["lease"]}}","outcome":"done"}]}""";
        await node.Probe.PostAsWorkerAsync("/route/shop/endless/settle", report);
        var job = await SendAsync(node, HttpMethod.Get, "/job/shop/orders/endless", null);
        Assert.Equal("delivered", (string?)job["state"]);
    }

    /// <summary>An operator's pause replaces the one that a restore has left.</summary>
    private static async Task AssertLevel7Async(JsonNode reads, RunningNode node)
    {
        await AssertFieldsAsync(reads, node);

        await SendAsync(node, HttpMethod.Post, "/route/revived/pulled/pause", null);
        var route = await SendAsync(node, HttpMethod.Get, "/route/revived/pulled", null);
        Assert.True((bool)route["paused"]!);
        Assert.Null(route["paused_by_restore"]);
    }

    private static async Task AssertForgottenAsync(RecordedCluster cluster)
    {
        using var place = new NodePlace("node4");
        Directory.Move(cluster.PathOf(place.Name), Path.Combine(place.Path, place.Name));

        await using var node = new RunningNode(place, cluster.TimeAfter(Minute), cluster.Sql);

        Assert.NotEqual(0, await node.StatusAsync());
        Assert.Contains(node.Log.Lines, static line => line.Contains("forgotten", StringComparison.Ordinal));
    }

    private static async Task AssertFieldsAsync(JsonNode reads, RunningNode node)
    {
        // A node shows the opening only after it has received the job's route.
        await node.Probe.WaitForAsync("/job/shop/flow/closed", static () => false, "waits_for_opening");
        foreach (var (path, fields) in reads.AsObject())
        {
            AssertHas(fields, await SendAsync(node, HttpMethod.Get, path, null), path);
        }
    }

    private static void AssertSigned(RecordedCluster cluster, Webhook webhook)
    {
        var signed = Encoding.UTF8.GetBytes($"{webhook.Id}.{webhook.Timestamp}.{webhook.Body}");
        var signatures = cluster.Expected["secrets"]!.AsArray()
            .Select(static secret => Convert.FromBase64String(((string)secret!)["whsec_".Length..]))
            .Select(key => "v1," + Convert.ToBase64String(HMACSHA256.HashData(key, signed)));
        Assert.Equal(string.Join(' ', signatures), webhook.Signature);
    }

    /// <summary>Stored secrets stay with their recorded address, so the recipient acts as the proxy.</summary>
    private static string Through(Recipient recipient) => $"--Webhooks:Proxy=http://{new Uri(recipient.Url).Authority}";

    private static async Task ResumeAsync(RunningNode node, params string[] routes)
    {
        foreach (var route in routes)
        {
            await SendAsync(node, HttpMethod.Patch, $"/route/shop/{route}", """{"paused":false}""");
        }
    }

    /// <summary>Repeats a request while a busy machine makes the node refuse it.</summary>
    private static async Task<JsonNode> SendAsync(
        RunningNode node, HttpMethod method, string path, string? body, string? key = null)
    {
        using var client = new TimeMachineClient(new() { Urls = { node.Url }, RetryFor = TimeSpan.FromMinutes(5) });
        var request = new RestRequest(method, path, body) { Options = new() { IdempotencyKey = key } };
        var response = await client.SendAsync(request);
        return JsonNode.Parse(response.Body)!;
    }

    private async Task ReceiveAsync(Microsoft.AspNetCore.Http.HttpContext http)
    {
        using var reader = new StreamReader(http.Request.Body);
        var (headers, body) = (http.Request.Headers, await reader.ReadToEndAsync());
        SlotOf(headers["Time-Machine-Job"]!).TrySetResult(
            new Webhook(headers["webhook-id"]!, headers["webhook-timestamp"]!, headers["webhook-signature"]!, body));
    }

    private Task<Webhook> WebhookOfAsync(string job) => SlotOf(job).Task.WaitAsync(TimeSpan.FromMinutes(5));

    private TaskCompletionSource<Webhook> SlotOf(string job) =>
        _webhooks.GetOrAdd(job, static _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

    private sealed record Webhook(string Id, string Timestamp, string Signature, string Body);
}
