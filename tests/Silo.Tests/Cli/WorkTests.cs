using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli;

[Extended]
public sealed class WorkTests(TutorialNode node) : IClassFixture<TutorialNode>, IDisposable
{
    private const string Script = """
        cd "$(dirname "$0")"
        case $TM_JOB_ID in
            fails) yes € | head -900 >&2; echo 'customer 7 has no address' >&2; exit 65 ;;
            hangs) flock lock sh -c 'touch locked; exec tail -f /dev/null'; echo outlived ;;
            *) { echo "$TM_JOB_ID"; cat; } > seen ;;
        esac
        """;

    private readonly TmShell _tm = new(node.Url);
    private readonly NodeProbe _probe = new(node.Url.ToString());

    public void Dispose()
    {
        _probe.Dispose();
        _tm.Dispose();
    }

    [Fact]
    public async Task A_command_gets_its_job_as_data_and_its_end_decides_about_the_job()
    {
        Programs.Require("setsid");
        const string Id = "$(touch-x);`y`";
        using var interrupt = new CancellationTokenSource();
        File.WriteAllText(Path.Combine(_tm.Directory, "job.sh"), Script);
        await _tm.OutputAsync("route set shop reports --pull --lease 20s --timeout none");
        foreach (var id in (string[])[Id, "fails", "hangs"])
        {
            await _tm.OutputAsync($"""job create shop c --id '{id}' --in 0s --route reports --data '"é; $HOME"'""");
        }

        var worker = _tm.RunAsync(
            "work shop reports --slots 3 --name first --worker-version 2.4.1 -- sh ~/job.sh", interrupt: interrupt);
        await WaitForAsync(Id, "delivered");
        await WaitForAsync("fails", "dead");
        while (!File.Exists(Path.Combine(_tm.Directory, "locked")))
        {
            Assert.False(worker.IsCompleted);
            await WaitForAsync("hangs", "claimed");
        }

        var activity = (await _tm.RunAsync("activity shop")).Errors;
        var workers = await _tm.OutputAsync("workers shop");
        await _tm.RunAsync("job cancel shop c hangs");
        await WaitForAsync("hangs", "cancelled");
        await interrupt.CancelAsync();

        Assert.Equal(0, (await worker).Status);
        var seen = File.ReadAllLines(Path.Combine(_tm.Directory, "seen"));
        Assert.Equal((Id, "é; $HOME"), (seen[0], (string?)JsonNode.Parse(seen[1])));
        Assert.Contains("customer 7 has no", await _tm.OutputAsync("job get shop c fails"), StringComparison.Ordinal);
        Assert.Matches("last_attempt +n 1, .*worker first", await _tm.OutputAsync("job get shop c hangs"));
        Assert.Contains("Workers of reports: first", activity, StringComparison.Ordinal);
        Assert.Matches(@"\nfirst +2\.4\.1 +reports +1 +true +\d{4}-", workers);

        // The children of the cancelled script have ended, so their lock is free.
        string[] probe = ["-n", Path.Combine(_tm.Directory, "lock"), "true"];
        using var flock = new ChildProcess("flock", probe, new Dictionary<string, string>());
        Assert.Equal(0, await flock.StatusAsync());
    }

    [Fact]
    public async Task A_worker_whose_slots_are_all_taken_is_shown_as_busy()
    {
        using var interrupt = new CancellationTokenSource();
        await _tm.OutputAsync("route set crowded reports --pull --lease 20s --timeout none");
        await _tm.OutputAsync("job create crowded c --id long --in 0s --route reports --data 1");

        var worker = _tm.RunAsync(
            "work crowded reports --slots 1 --name first -- tail -f /dev/null", interrupt: interrupt);
        var poll = new Poll();
        while (!(await _tm.RunAsync("activity crowded")).Errors.Contains("first (busy)", StringComparison.Ordinal))
        {
            await poll.PauseAsync("The worker is not shown as busy.");
        }

        var workers = await _tm.OutputAsync("workers crowded --columns name,connected,busy");
        await _tm.RunAsync("job cancel crowded c long");
        await interrupt.CancelAsync();
        await worker;

        Assert.Matches(@"\nfirst +true +true", workers);
    }

    [Fact]
    public async Task A_worker_that_could_never_run_a_job_ends_with_the_reason()
    {
        await _tm.OutputAsync("route set shop hook --webhook-url http://127.0.0.1:9/");

        var webhook = await _tm.RunAsync("work shop hook -- true");
        var missing = await _tm.RunAsync("work shop hook -- no-such-program");

        Assert.Equal((1, 2), (webhook.Status, missing.Status));
        Assert.Contains("not a pull route", webhook.Errors, StringComparison.Ordinal);
        Assert.Contains("'no-such-program' is not a program", missing.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_keeps_its_last_line_as_the_reason_and_the_lines_before_it_as_the_stack()
    {
        await _tm.OutputAsync("route set shop once --pull --lease 1m --attempts-max 1");
        await _tm.OutputAsync("job create shop c --id broken --in 0s --route once");

        using var worker = Start(
            "once --verbose", @"printf '\033[1;31m' >&2; seq 20 >&2; echo 'no address' >&2; exit 3");
        await WaitForAsync("broken", "dead");

        var attempt = JsonNode.Parse(await _tm.OutputAsync("job get shop c broken -o json"))!["attempts"]![0]!;
        Assert.StartsWith("Exit status 3. no address\n\n1\n2\n", (string?)attempt["message"], StringComparison.Ordinal);
        Assert.Equal("ExitStatus", (string?)attempt["error_type"]);
        Assert.Equal(string.Join('\n', Enumerable.Range(12, 9)) + "\nno address", (string?)attempt["error_stack"]);
        await worker.WaitForOutputAsync("[Job c/broken, attempt 1, route once] no address\n");
        await worker.WaitForOutputAsync("attempt 1, route once] The job c/broken has failed: Exit status 3. no");
    }

    [Fact]
    public async Task A_meta_with_line_breaks_is_one_line_and_an_invalid_progress_fails_nothing()
    {
        await _tm.OutputAsync("route set shop lines --pull");
        await _tm.OutputAsync("job create shop c --id lines --in 0s --route lines --data '[1,\n2]'");

        using var worker = Start("lines", """while read -r m; do echo "<$m>"; done; echo x > $TM_JOB_PROGRESS_FILE""");

        await WaitForAsync("lines", "delivered");
        await worker.WaitForOutputAsync("<[1, 2]>");
        await worker.WaitForOutputAsync("$TM_JOB_PROGRESS_FILE is ignored");
    }

    [Fact]
    public async Task A_command_runs_without_a_temporary_directory()
    {
        await _tm.OutputAsync("route set shop bare --pull");
        await _tm.OutputAsync("job create shop c --id bare --in 0s --route bare");
        _tm.Variables["TMPDIR"] = Path.Combine(_tm.Directory, "none");

        using var worker = Start("bare", "echo 1 > $TM_JOB_PROGRESS_FILE");

        await WaitForAsync("bare", "delivered");
        await worker.WaitForOutputAsync("Set TMPDIR to a writable directory.");
    }

    [Fact]
    public async Task A_command_is_told_that_its_input_is_a_notification()
    {
        await _tm.OutputAsync("route set shop told --pull");
        await _tm.OutputAsync("route set shop doomed --pull --on-dead told");
        await _tm.OutputAsync("job create shop c --id doomed --in 0s --route doomed");
        await _tm.OutputAsync("job create shop c --id plain --in 0s --route told");

        using var failing = _tm.Start("work shop doomed -- sh -c 'exit 65'");
        using var worker = Start("told", """echo "$TM_JOB_ID <$TM_JOB_NOTIFICATION>" """);

        await worker.WaitForOutputAsync("plain <>");
        await worker.WaitForOutputAsync("<timemachine.job.dead>");
    }

    [Fact]
    public async Task An_alert_does_not_run_the_command_of_the_jobs_that_it_is_about()
    {
        await _tm.OutputAsync("route set shop own --pull");
        await _tm.OutputAsync(
            "schedule create shop own s --every 1s --count 1 --route own --alert-after 1s --alert-route own");
        await _probe.WaitForAsync("/job/shop/own", () => false, "@dead-");

        using var worker = Start("own", "true");

        await _probe.WaitForAsync("/job/shop/own?state=dead", () => worker.HasEnded, "their command must not run it");
    }

    [Fact]
    public async Task The_probe_shows_the_health_and_the_metrics_of_the_worker()
    {
        using var worker = Start("probed --probe-port 0", "true");
        await worker.WaitForOutputAsync("/healthz and /metrics.");
        using var probe = new NodeProbe(Regex.Match(worker.Output, @"Serving (\S+)/healthz").Groups[1].Value);

        await probe.WaitForAsync("/metrics", () => worker.HasEnded, "timemachine_worker_request_failures");
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while ((await probe.GetAsync("/healthz")).Status != HttpStatusCode.ServiceUnavailable)
        {
            Assert.False(worker.HasEnded);
            await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
        }

        await _tm.OutputAsync("route set shop probed --pull");
        await _tm.OutputAsync("job create shop c --id probed --in 0s --route probed");

        await probe.WaitForAsync("/healthz", () => worker.HasEnded, "Healthy");
        await probe.WaitForAsync("/metrics", () => worker.HasEnded, "timemachine_job_outcome=\"done\"");
    }

    private ChildProcess Start(string routeAndOptions, string script)
    {
        File.WriteAllText(Path.Combine(_tm.Directory, "job.sh"), script);
        return _tm.Start($"work shop {routeAndOptions} -- sh ~/job.sh");
    }

    private Task WaitForAsync(string id, string state) =>
        _probe.WaitForAsync($"/job/shop/c/{Uri.EscapeDataString(id)}", () => false, $"\"state\":\"{state}\"");
}
