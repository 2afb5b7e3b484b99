using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Web;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>Runs the commands against a node, and compares their requests with the node's OpenAPI document.</summary>
public sealed class CoverageTests(TutorialNode node) : IClassFixture<TutorialNode>
{
    private const string Job = "--route hook --data 1 --mode at_most_once --expire-after 1h";
    private const string Route = """
        --webhook-url http://127.0.0.1:9/ --secret whsec_dHV0b3JpYWwtc2VjcmV0LTI0LWJ5dGVz --header 'A: b' --method PUT
        --mode at_least_once --timeout 5s --attempts-max 3 --give-up-after 1d --backoff-initial 1s --backoff-max 1m
        --concurrency 5 --rate 9 --paused true --prefer-new true --authorities '' --client-certificate ''
        --on-dead alerts --keep-responses --keep-succeeded false --open 'mon-fri 09:00-17:00' --zone UTC
        --closed 2090-01-01
        """;

    private const string Filter = """
        --state scheduled,dead --route hook --id-prefix a --tag a=1 --tag b=2 --due-from -1d --due-to +1d
        --finished-from -1d --finished-to now --reason timeout --lane-id a
        """;

    private const string Timing = "--every 1h --anchor -9d --zone Asia/Tokyo --start -9d --end +9d --count 9";
    private const string Calendar = "--interval 2 --unit weeks --anchor-local 2090-01-02T09:00";
    private const string Policies =
        "--exclude 2090-01-01 --missed all --missed-window 1h --overlap wait --jitter 1s --keep-last 3 --tag a=1"
        + " --pause-with-route true --alert-after 1h --alert-route hook --alert-on-recovery --replace-retries";

    /// <summary>The path or the command gives the id. The other fields exist only for compatibility, and do nothing,
    /// or are for backups with very high offsets. The script makes no concurrent calls that could be gathered.
    /// Only the console has links and pages of lanes, and only an application declares itself or enqueues. A fill is
    /// completed only after a loss, as in <see cref="FillTests"/>.</summary>
    private static readonly string[] NotNeeded =
    [
        "putJob id", "putRoute id", "patchRoute id", "patchRoute type", "patchSchedule id",
        "joinCluster raft_address", "restoreBackup offset_verified",
        "gatherCalls is never sent", "gatherScheduleCalls is never sent",
        "getLinks is never sent", "listAllLanes is never sent", "declareApplication is never sent",
        "createJob if_schedules_idle",
        "fillLosses offset_verified", "fillLosses complete",
    ];

    /// <summary><c>tm work</c> does not end by itself, so <see cref="WorkTests"/> runs it.</summary>
    private static readonly string[] OfWorkers = ["pullJobs", "watchRoutes", "extendLeases", "settleJobs"];

    /// <summary>The script creates too few items for a second page of these lists.</summary>
    private static readonly string[] OnePage =
    [
        "listRoutes", "listDatabases", "listSchedules", "listAllSchedules", "listCollections", "countByRoute",
        "listApplications",
    ];

    private static readonly (int Status, string Line)[] Script =
    [
        (0, $"route create shop hook {Route}"), (0, $"route set shop hook {Route}"),
        (0, $"route update shop hook {Route}"), (0, "route update shop hook --reset rate --secret keep"),
        (0, "route create shop work --pull --lease 9s"), (0, "route set shop work --pull --lease 8s"),
        (0, "route update shop work --lease 7s"), (0, "workers shop"),
        (0, "route get shop hook"), (0, "route list shop"), (1, "route test shop hook --data 1"),
        (0, "route resume shop hook"), (0, "route pause shop hook"), (0, "activity shop"),
        (0, $"job create shop c --id a --in 1h --tag a=1 {Job}"), (0, $"job create shop c --at +1h {Job}"),
        (0, $"job replace shop c a --in 2h --tag a=1 {Job}"), (0, $"job replace shop c a --at +2h {Job}"),
        (0, "job move shop c a --in 3h"), (0, "job move shop c a --at 2090-01-01T00:00+01:00"),
        (0, $"job create shop c --in 1h --lane k --lane-concurrency 2 {Job}"), (1, "job give-up shop c a"),
        (0, $"job replace shop c b --in 1h --lane l --lane-gap 1s --debounce --wait-max 2h {Job}"),
        (0, "lane set shop c k --concurrency 1 --gap 1s"), (0, "lane get shop c k"), (0, "lane reset shop c k"),
        (0, "lane list shop"), (0, "forecast shop --route hook --window 2h --step 1h"),
        (0, "job get shop c a"), (0, "job list shop c --state scheduled --route hook --from -1d --to +1d"),
        (0, "job import shop c ~/jobs.ndjson"), (0, "job list shop c --limit 1500"), (0, "job run shop c a"),
        (1, "job redrive shop c a"), (1, "job replay shop c a"), (0, "job cancel shop c a"),
        (1, $"job replace shop c a --in 2h --if-waiting {Job}"), (0, "activity shop --range week --route hook"),
        (0, $"job search shop c {Filter}"), (0, "job search shop --limit 1001"), (0, $"job count shop c {Filter}"),
        (0, $"job due shop c {Filter} --step 1h"), (0, "job due shop"), (0, "job count shop --by collection"),
        (0, "job count shop --by route"), (0, "job move shop --all --by -1s --limit 2 --yes"),
        (0, $"job reasons shop c {Filter}"),
        (0, $"job delete shop c {Filter} --dry-run"), (0, "operation list shop"), (1, "operation stop shop none"),
        (1, "operation get shop none"), (1, "operation wait shop none"),
        (0, $"schedule create shop c a {Timing} {Policies} {Job} --lane a --lane-concurrency 1 --lane-gap 1s"),
        (0, $"schedule set shop c a {Timing} {Policies} {Job} --lane a --lane-concurrency 1 --lane-gap 1s"),
        (0, $"schedule create shop c b --cron @daily --dialect crontab {Job}"),
        (0, $"schedule set shop c b --date 2090-01-01T09:00 {Job}"),
        (0, $"schedule create shop c c --date 2090-01-01T09:00 {Job}"),
        (0, $"schedule set shop c c --cron @daily --dialect crontab {Job}"),
        (0, $"schedule preview {Timing} --exclude 2090-01-01 --after now --limit 3"),
        (0, $"schedule create shop c d {Calendar} {Job}"), (0, $"schedule set shop c d {Calendar} {Job}"),
        (0, $"schedule update shop c d {Timing} {Policies} {Job}"), (0, $"schedule update shop c d {Calendar}"),
        (0, "schedule update shop c d --lane d --lane-concurrency 1 --lane-gap 1s"),
        (0, "schedule update shop c d --cron @daily --dialect crontab --reset end"),
        (0, "schedule update shop c d --date 2090-01-01T09:00"), (0, $"schedule preview {Calendar}"),
        (0, "schedule preview --cron @daily --dialect crontab"),
        (0, "schedule preview --date 2090-01-01T09:00 --db shop"),
        (0, "schedule get shop c a"), (0, "schedule list shop c"), (0, "schedule pause shop c a"),
        (0, "schedule resume shop c a"), (0, "schedule run shop c a"), (0, "schedule list shop"),
        (1, "schedule run shop c a --if-idle"),
        (0, "schedule list shop c --id-prefix a"), (0, "schedule list shop --id-prefix a --overdue"),
        (0, "schedule backfill shop c a --from -1d --to -1h"), (0, "schedule delete shop c a"),
        (0, """
            database set shop --routes-max 9 --jobs-max 9999 --job-bytes-max 99999999 --claims-max 9
            --request-bytes-max 9999999 --allow-network 127.0.0.1 --finished-retention 1h --dead-retention 1d
            --keep-succeeded
            """),
        (0, "events shop --once --collection c --route hook --state dead --id-prefix a --tags a=1"),
        (1, "events shop --cursor none"), (0, "applications shop"),
        (0, "database get shop"), (0, "database list"), (0, "database list --undecided"),
        (1, "database delete shop --if-version 1"),
        (1, "database delete shop"), (0, "database delete empty"), (1, "cluster forget node1"),
        (0, "key create till --scope read:shop --expires +1d"), (0, "key list"), (1, "key get 0123456789abcdef"),
        (1, "key revoke 0123456789abcdef"), (0, "key whoami"), (1, "login"),
        (0, "backup create ~/all"), (0, "backup create ~/backup --db shop"),
        (0, "backup restore ~/backup --db shop --overdue expire --cancelled --stayed-paused"),
        (0, "backup restore ~/backup --fill"),
        (0, "cluster wait"), (0, "cluster nodes"), (0, "cluster configure --replicas 1"),
        (1, "cluster join nobody"), (1, "cluster remove node1"), (0, "cluster health --probe livez"),
        (1, "node may-stop node1"), (0, "node may-stop node1 --accept-outage --wait 1m"), (1, "node may-stop nobody"),
        (1, "node drain node1 --for 1m"), (0, "node drain node1 --undo"), (1, "node decommission node1"),
        (0, "cluster recover"), (1, "cluster recover --confirm 0123456789abcdef"),
        (0, "route delete shop hook --force"),
    ];

    [Fact]
    public async Task Each_operation_with_each_field_and_parameter_is_sent_by_some_command()
    {
        var requests = new Recorder();
        using var tm = new TmShell(node.Url) { Handler = requests };
        var jobs = Enumerable.Repeat("""{"route":"hook","delay_ms":3600000}""", 1_001);
        await File.WriteAllLinesAsync(
            Path.Combine(tm.Directory, "jobs.ndjson"), jobs, TestContext.Current.CancellationToken);
        foreach (var (status, line) in Script)
        {
            var result = await tm.RunAsync(line);
            Assert.True(result.Status == status, $"{line}\n{result}");
        }

        // A busy machine can make the node unready for a moment, so either status is right.
        foreach (var line in (string[])["cluster health", "cluster health --probe health", "cluster status"])
        {
            Assert.InRange((await tm.RunAsync(line)).Status, 0, 1);
        }

        using var probe = new NodeProbe(node.Url.ToString());
        var document = JsonNode.Parse((await probe.GetAsync("/swagger/v1/swagger.json")).Text)!;
        var missing = Operations(document).SelectMany(operation => Missing(document, operation, requests.Seen));
        Assert.Equal(
            NotNeeded.Concat(OnePage.Select(list => $"{list} cursor"))
                .Concat(OfWorkers.Select(operation => $"{operation} is never sent")).Order(StringComparer.Ordinal),
            missing.Order(StringComparer.Ordinal));
    }

    private static IEnumerable<(string Method, string Path, JsonNode Node)> Operations(JsonNode document) =>
        from path in document["paths"]!.AsObject()
        from operation in path.Value!.AsObject()
        select (operation.Key.ToUpperInvariant(), path.Key, operation.Value!);

    private static IEnumerable<string> Missing(
        JsonNode document, (string Method, string Path, JsonNode Node) operation, List<Seen> seen)
    {
        var pattern = "^" + Regex.Replace(operation.Path, @"\{\w+\}", "[^/]+") + "$";
        var sent = seen.FindAll(request => request.Method == operation.Method && Regex.IsMatch(request.Path, pattern));
        var parameters = operation.Node["parameters"]?.AsArray()
            .Where(parameter => (string?)parameter!["in"] == "query")
            .Select(parameter => (string)parameter!["name"]!) ?? [];
        var body = (string?)operation.Node["requestBody"]?["content"]?["application/json"]?["schema"]?["$ref"];
        var fields = body is null ? null : document["components"]!["schemas"]![body.Split('/')[^1]]!["properties"];
        var names = parameters.Concat(fields?.AsObject().Select(field => field.Key) ?? []);
        return (sent.Count == 0 ? ["is never sent"] : names.Except(sent.SelectMany(request => request.Names)))
            .Select(name => $"{operation.Node["operationId"]} {name}");
    }

    private sealed record Seen(string Method, string Path, List<string> Names);

    private sealed class Recorder() : DelegatingHandler(new SocketsHttpHandler())
    {
        public List<Seen> Seen { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken token)
        {
            var text = request.Content is null ? "" : await request.Content.ReadAsStringAsync(token);
            var fields = text.StartsWith('{') ? JsonNode.Parse(text)!.AsObject().Select(field => field.Key) : [];
            var parameters = HttpUtility.ParseQueryString(request.RequestUri!.Query).AllKeys.OfType<string>();
            lock (Seen)
            {
                Seen.Add(new Seen(request.Method.Method, request.RequestUri.AbsolutePath, [.. fields, .. parameters]));
            }

            return await base.SendAsync(request, token);
        }
    }
}
