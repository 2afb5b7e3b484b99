using System.Globalization;
using System.Text;
using System.Text.Json;
using JobPlacement = TimeMachine.Core.Jobs.JobPlacement;

namespace TimeMachine.Chaos.Routines;

/// <summary>Two of three disks are destroyed while the third node lags behind. <c>tm cluster recover</c> brings back
/// every vnode, and its report covers every job that is lost. Then the two old disks return, and change nothing.
/// </summary>
internal sealed class LostMajorityRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The name of the run.</summary>
    public const string Name = "majority";

    private const string Database = "chaos";
    private const string Leaderless = "cluster_vnodes_leaderless";
    private const int JobsUsual = 2_000;
    private const long DayMs = 86_400_000;

    /// <summary>Longer than the margin of the report, so that the report must keep the first jobs.</summary>
    private const int PauseMs = 3_000;

    /// <summary>The creates last until the disks are destroyed. Their last jobs become due after that.</summary>
    private const int LoadSeconds = 12;

    private static readonly string[] Directories = ["data", "raft"];
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private readonly RunJobs _jobs = new(cluster, Name, Database);

    /// <summary>Performs the run.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        var (ledger, due) = (new Ledger(_clock), new Ledger(_clock));
        await using var recipient = await AnswerRecipient.StartAsync(job =>
        {
            ledger.NoteArrival(job);
            due.NoteArrival(job);
            return Task.FromResult(RecipientAnswer.Accepted);
        });
        await _jobs.PutRouteAsync(Name, recipient.Url);
        await StoreAsync('a', DayMs, ledger);
        var load = new Load(options with { Seconds = LoadSeconds }, _jobs, ledger);
        await load.RouteToAsync(recipient.Url);
        var creates = load.CreateAsync();
        await _clock.WaitAsync(_clock.NowMs + PauseMs);
        await StoreAsync('b', DayMs, ledger);
        await cluster.Nodes[0].StopAsync();
        await StoreAsync('l', DayMs, ledger);
        await creates;

        await SwapDisksAsync([.. cluster.Nodes.Skip(1)], to: "-old", from: null);
        cluster.Nodes[0].StartAgain();
        var report = await ReadReportAsync();
        await RecoverAsync(report);
        var kept = await ListAsync();
        JudgeReport(report, ledger, kept);
        var owed = kept.Select(id => ledger[id]).Where(job => job.TriggerMs <= _clock.NowMs).ToList();
        await _clock.WaitAsync(() => owed.TrueForAll(static job => job.Arrivals.Count > 0));
        _report.Require(owed.TrueForAll(static job => job.Arrivals.Count > 0), "kept jobs did not come");

        // If both disks returned at once, the recovered vnodes would lose their majority again.
        foreach (var node in cluster.Nodes.Skip(1))
        {
            await SwapDisksAsync([node], to: "-new", from: "-old");
            await ChaosCluster.WaitReadyAsync(node);
            await WaitCompleteAsync();
        }

        _report.Require(kept.SetEquals(await ListAsync()), "the old disks have changed the jobs");
        await StoreAsync('d', PauseMs, due);
        await _clock.WaitAsync(() => due.Arrived == due.Jobs.Count);
        _report.Say($"after the old disks returned, {due.Arrived} of {due.Jobs.Count} new jobs came");
        _report.Require(due.Arrived == due.Jobs.Count, "new jobs did not come");
        return await _report.WriteAsync(output);
    }

    private Task StoreAsync(char kind, long leadMs, Ledger ledger) => _jobs.StoreAsync(
        Name,
        Enumerable.Range(0, options.Jobs ?? JobsUsual).Select(i => (RunJobs.NameOf(kind, i), _clock.NowMs + leadMs)),
        ledger);

    /// <summary>Kills nodes, moves their directories to a suffix, and starts them with the
    /// directories of another suffix or with none.</summary>
    private static async Task SwapDisksAsync(NodeProcess[] nodes, string to, string? from)
    {
        await Task.WhenAll(nodes.Select(static node => node.KillAndStopAsync()));
        foreach (var node in nodes)
        {
            foreach (var directory in Directories)
            {
                node.Move(directory, directory + to);
                if (from is not null)
                {
                    node.Move(directory + from, directory);
                }
            }

            node.StartAgain();
        }
    }

    /// <summary>Waits until all nodes run, and the metric of the alert shows the vnodes without a leader.</summary>
    private async Task<JsonElement> ReadReportAsync()
    {
        await cluster.WaitAsync("all nodes to run", static view => view.Nodes.All(static node => node.IsAlive));
        var isShown = false;
        for (var untilMs = _clock.NowMs + RunClock.PatienceMs; !isShown && _clock.NowMs < untilMs;)
        {
            await Task.Delay(500);
            isShown = (await cluster.Nodes[0].ReadAsync("/metrics") ?? "").Split('\n').Any(static line =>
                line.Split(' ') is [var name, not "0", ..] && name.Contains(Leaderless, StringComparison.Ordinal));
        }

        _report.Require(isShown, "no metric shows vnodes without a leader");
        var response = await cluster.Client.SendAsync(new RestRequest(HttpMethod.Post, "/cluster/recover", "{}"));
        return JsonSerializer.Deserialize<JsonElement>(response.Body);
    }

    private async Task RecoverAsync(JsonElement report)
    {
        _report.Require(await ToolAsync() == 1, "the report alone did not end with status 1");
        _report.Require(await ToolAsync("--confirm", "0123456789abcdef") == 1, "a wrong confirmation was not refused");
        var startedMs = _clock.NowMs;
        var status = await ToolAsync("--confirm", $"{report.GetProperty("confirmation")}");
        _report.Require(status == 0, "the command failed");
        var doneMs = _clock.NowMs;
        await WaitCompleteAsync();
        _report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"the command restarted {report.GetProperty("groups").GetArrayLength()} groups in {doneMs - startedMs} ms; "
            + $"all replicas were rebuilt {_clock.NowMs - doneMs} ms later"));
        _report.Require(await ToolAsync() == 0, "a complete cluster has something to recover");
    }

    private void JudgeReport(JsonElement report, Ledger ledger, HashSet<string> kept)
    {
        var completeAt = report.GetProperty("groups").EnumerateArray()
            .Where(static group => group.GetProperty("vnode").ValueKind == JsonValueKind.Number)
            .OrderBy(static group => group.GetProperty("vnode").GetInt32())
            .Select(static group => group.GetProperty("complete_at").GetInt64()).ToList();
        var lost = ledger.Ids.Except(kept).ToList();
        var named = ledger.Ids.Where(id => ledger[id].AcceptedMs > completeAt[VNodeOf(id, completeAt.Count)]).ToList();
        var uncoveredCount = lost.Except(named).Count();
        _report.Say($"of {ledger.Jobs.Count} jobs, {lost.Count} are lost; the report names {named.Count} as possibly "
            + $"lost, and misses {uncoveredCount}");
        _report.Require(lost.Count > 0, "the survivor did not lag");
        _report.Require(uncoveredCount == 0, "the report does not cover every lost job");
        _report.Require(named.Count < ledger.Jobs.Count, "the report promises to keep nothing");
    }

    private static int VNodeOf(string id, int vnodeCount) => JobPlacement.VNodeOf(
        Encoding.UTF8.GetBytes(Database), Encoding.UTF8.GetBytes(Name), Encoding.UTF8.GetBytes(id), vnodeCount).Value;

    private async Task<HashSet<string>> ListAsync() =>
        await _jobs.Jobs.ListAsync(new()).Select(static job => job.Id).ToHashSetAsync(StringComparer.Ordinal);

    private async Task WaitCompleteAsync()
    {
        await cluster.WaitReadyAsync();
        await cluster.WaitAsync("all replicas", static view => view.IsComplete);
    }

    private Task<int> ToolAsync(params string[] arguments) =>
        new ToolProcess(["cluster", "recover", .. arguments, "--url", cluster.Nodes[0].RestUrl]).EndAsync();
}
