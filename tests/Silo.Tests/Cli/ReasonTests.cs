using System.Text.Json;
using System.Text.Json.Nodes;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>How <c>tm</c> shows the work and the failures of workers.</summary>
public sealed class ReasonTests(TutorialNode node) : IClassFixture<TutorialNode>, IDisposable
{
    private readonly TmShell _tm = new(node.Url);
    private readonly NodeProbe _probe = new(node.Url.ToString());

    public void Dispose()
    {
        _tm.Dispose();
        _probe.Dispose();
    }

    [Fact]
    public async Task Dead_jobs_are_listed_by_reason_and_one_group_is_redriven()
    {
        (string Id, string Error)[] failures = [("a", "no order 7"), ("b", "no order 8"), ("c", "full")];
        foreach (var (id, error) in failures)
        {
            var lease = await StartJobAsync("groups", id);
            await PostAsync("groups", "settle", new { jobs = new[] { new { lease, outcome = "dead", error } } });
        }

        var table = await _tm.OutputAsync("job reasons groups");
        var found = await _tm.OutputAsync("job search groups --reason 'worker: full' --ids");
        await _tm.OutputAsync("job redrive groups --reason 'worker: no order *' --yes");

        Assert.Matches(@"REASON\n2 +0 +worker: no order \*\n1 +0 +worker: full\n$", table);
        Assert.Equal("c\n", found);
        Assert.Equal("worker: full\n", await _tm.OutputAsync("job reasons groups --ids"));
        Assert.True((bool)JsonNode.Parse(await _tm.OutputAsync("job reasons groups -o json"))!["exact"]!);
    }

    [Fact]
    public async Task Dead_jobs_show_in_the_status_and_the_health_without_failing_them()
    {
        var lease = await StartJobAsync("undecided", "a");
        await PostAsync("undecided", "settle", new { jobs = new[] { new { lease, outcome = "dead", error = "no" } } });
        await _probe.WaitForAsync("/cluster/health", static () => false, "jobs_dead");

        var status = await _tm.RunAsync("cluster status");
        var health = await _tm.OutputAsync("cluster health");

        Assert.True(status.Status == 0, status.ToString());
        Assert.Contains("dead or unknown", status.ToString(), StringComparison.Ordinal);
        Assert.Matches(@"green: \d+ jobs? (is|are) dead or unknown", health);
    }

    [Fact]
    public async Task The_databases_with_dead_jobs_are_listed_also_after_their_last_route_is_gone()
    {
        await StartJobAsync("healthy", "a");
        var lease = await StartJobAsync("orphan", "a");
        await PostAsync("orphan", "settle", new { jobs = new[] { new { lease, outcome = "dead", error = "no" } } });
        await _tm.OutputAsync("route delete orphan work --force");
        await _probe.WaitForAsync("/cluster/health", static () => false, "tm database list --undecided");

        var table = await _tm.OutputAsync("database list --undecided");

        Assert.Matches(@"\norphan +1 +0 +0\n", table);
        Assert.DoesNotContain("healthy", table, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_shows_its_worker_and_progress_and_then_the_type_and_stack_of_its_error()
    {
        var lease = await StartJobAsync("details", "a");
        var progress = new { lease, sequence = 1, value = new { at = 0.5, left_ms = 1.5 } };
        var extend = new { worker = "host-1", leases = new[] { lease }, progress = new[] { progress } };
        var failure = new { lease, outcome = "dead", error = "no 7", error_type = "Gone", error_stack = "f\u001b\ng" };

        await PostAsync("details", "extend", extend);
        var running = await _tm.OutputAsync("job get details c a");
        var list = await _tm.OutputAsync("job search details --columns id,progress.at,progress.left_ms");
        await PostAsync("details", "settle", new { worker = "host-1", jobs = new[] { failure } });
        var dead = await _tm.OutputAsync("job get details c a");

        Assert.Matches(@"\nworker +host-1\n", running);
        Assert.Matches(@"\nprogress +\{""at"":0.5,""left_ms"":1.5}\n", running);
        Assert.Matches(@"\na +0.5 +1.5\n", list);
        Assert.Matches(@"\nreason +Gone: no \*\n", dead);
        Assert.Matches(@"worker host-1, error_type Gone\n +f\S+\n +g\n", dead);
        Assert.DoesNotContain('\u001b', dead);
    }

    [Fact]
    public async Task A_move_by_a_duration_shifts_the_successor_of_a_retrying_job()
    {
        var lease = await StartJobAsync("shift", "a");
        await _tm.OutputAsync("job replace shift c a --route work --at 2090-01-01T09:00Z --debounce");
        await PostAsync("shift", "settle", new { jobs = new[] { new { lease, outcome = "retry" } } });

        var moved = await _tm.OutputAsync("job move shift c a --by 1h");

        Assert.Matches("\ntrigger_time +2090-01-01T10:00:00Z\n", moved);
    }

    /// <summary>Creates a job, and returns its lease once a worker has pulled it.</summary>
    private async Task<string> StartJobAsync(string db, string id)
    {
        // This is repeated until the node has reached the feature level.
        await _tm.OutputAsync($"job reasons {db}");
        await _tm.OutputAsync($"route set {db} work --pull --lease 10m");
        await _tm.OutputAsync($"job create {db} c --id {id} --route work --in 0s");
        while (true)
        {
            if ((await PostAsync(db, "pull", new { worker = "host-1" }))["jobs"]!.AsArray() is [{ } job])
            {
                return (string)job["lease"]!;
            }
        }
    }

    private async Task<JsonNode> PostAsync(string db, string action, object body)
    {
        var text = await _probe.PostAsWorkerAsync($"/route/{db}/work/{action}", JsonSerializer.Serialize(body));
        return JsonNode.Parse(text)!;
    }
}
