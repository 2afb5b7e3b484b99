namespace TimeMachine.Chaos.Lanes;

/// <summary>The jobs of each key must arrive in order through kills, a rolling restart, and a restore into a cluster
/// with another number of vnodes. With a build of a lower feature level, the restart is a rolling upgrade.</summary>
/// <param name="options">The options of the command line. <c>Jobs</c> is the number of keys.</param>
/// <param name="cluster">The first cluster.</param>
/// <param name="restoredPort">The first port of the other cluster.</param>
/// <param name="output">Takes the report.</param>
internal sealed class LanesRun(ChaosOptions options, ChaosCluster cluster, int restoredPort, TextWriter output)
{
    public const string Name = "lanes";

    private const int KeysUsual = 200;

    /// <summary>More than the row of a lane lists, so that leaders must refill it.</summary>
    private const int JobsPerStep = 12;

    private const int BatchJobs = 1_000;
    private readonly int _keyCount = options.Jobs ?? KeysUsual;
    private readonly LaneOrder _order = new(options.Jobs ?? KeysUsual);
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private readonly Random _random = new(options.Seed);
    private int _storedPerKey;

    private RoutesClient Routes => cluster.Client.Routes(RunJobs.Database);

    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        await using var recipient = await AnswerRecipient.StartAsync(job =>
        {
            _order.NoteArrival(job);
            return Task.FromResult(RecipientAnswer.Accepted);
        });
        await Routes.PutAsync(Name, RunJobs.RouteTo(recipient.Url));
        foreach (var node in cluster.Nodes)
        {
            await DisturbAsync(node, "kill", () => cluster.KillAsync(node));
        }

        var levelBefore = await cluster.LevelAsync();
        foreach (var node in cluster.Nodes)
        {
            var change = node.IsOlder ? "upgrade" : "restart";
            node.IsOlder = false;
            await DisturbAsync(node, change, () => cluster.RestartAsync(node));
        }

        if (options.OlderSilo is not null)
        {
            await cluster.WaitLevelAboveAsync(levelBefore);
            _report.Say($"the feature level rose from {levelBefore} to {await cluster.LevelAsync()}");
        }

        // A restore may send the jobs that were open during the backup again.
        var jobs = cluster.Client.Jobs(Name, RunJobs.Database);
        await Repeats.AfterLostLeader.JudgeAsync(jobs, _order.RepeatedIds, _report);
        await FinishInRestoredClusterAsync();
        _report.Say($"{_order.ArrivedCount} jobs of {_keyCount} keys in order, {_order.RepeatedIds.Count} repeated");
        _report.Require(_order.Misplaced.Take(10));
        _report.Require(_order.ArrivedCount == _keyCount * _storedPerKey, "jobs are missing");
        return await _report.WriteAsync(output);
    }

    private async Task DisturbAsync(NodeProcess node, string fault, Func<Task> disturb)
    {
        await BeginStepAsync();
        var restarts = node.Restarts;
        NoteWaiting($"{fault} of {node.Name}");
        await disturb();
        await ChaosCluster.WaitRestartedAsync(node, restarts);
        await cluster.WaitReadyAsync();
        await cluster.WaitCaughtUpAsync(node);
    }

    private async Task FinishInRestoredClusterAsync()
    {
        var file = Path.Combine(options.Directory, "lanes.backup");
        await BeginStepAsync();
        await Routes.PauseAsync(Name);
        NoteWaiting("backup");
        await RunToolAsync(cluster, "create", file);
        foreach (var node in cluster.Nodes)
        {
            await node.StopAsync();
        }

        var directory = Path.Combine(options.Directory, "restored");
        var other = options with { VNodes = 24, Directory = directory, FirstPort = restoredPort };
        using var restored = await ChaosCluster.StartAsync(other);
        await RunToolAsync(restored, "restore", file, "--overdue", "send");
        await restored.Client.Routes(RunJobs.Database).ResumeAsync(Name);
        await _clock.WaitAsync(() => _order.ArrivedCount == _keyCount * _storedPerKey || _order.Misplaced.Count > 0);
    }

    /// <summary>Stores more jobs in a random order while the route is paused, and waits until jobs flow.</summary>
    private async Task BeginStepAsync()
    {
        await Routes.PauseAsync(Name);
        var jobs = Enumerable.Range(0, _keyCount * JobsPerStep)
            .Select(i => JobOf(i % _keyCount, _storedPerKey + (i / _keyCount))).ToArray();
        _random.Shuffle(jobs);
        foreach (var batch in jobs.Chunk(BatchJobs))
        {
            await cluster.Client.Jobs(Name, RunJobs.Database).CreateManyAsync(batch);
        }

        _storedPerKey += JobsPerStep;
        var arrivedCount = _order.ArrivedCount;
        await Routes.ResumeAsync(Name);
        await _clock.WaitAsync(() => _order.ArrivedCount > arrivedCount + _keyCount);
    }

    /// <summary>The gap keeps the lanes busy during a fault.</summary>
    private static JobSpec JobOf(int key, int number) =>
        RunJobs.JobOf(LaneOrder.IdOf(key, number), number + 1, Name) with
        {
            Lane = new JobLane($"{key}") { Gap = TimeSpan.FromMilliseconds(500) },
        };

    private void NoteWaiting(string fault)
    {
        var waitingCount = (_keyCount * _storedPerKey) - _order.ArrivedCount;
        _report.Say($"{fault}: {waitingCount} jobs waited");
        _report.Require(waitingCount > 0, $"no job waited at the {fault}");
    }

    private async Task RunToolAsync(ChaosCluster of, params string[] command)
    {
        var urls = string.Join(',', of.Nodes.Select(static node => node.RestUrl));
        using var tool = new ToolProcess(["backup", .. command, "--url", urls, "--retry-for", "5m"]);
        _report.Require(await tool.EndAsync() == 0, $"tm backup {command[0]} failed");
    }
}
