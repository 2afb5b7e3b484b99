namespace TimeMachine.Chaos.Lanes;

/// <summary>The dead jobs of each key must arrive in order through a bulk redrive and a kill.</summary>
/// <param name="options">The options of the command line. <c>Jobs</c> is the number of keys.</param>
/// <param name="cluster">The cluster. It needs few vnodes, so that the redrive takes many steps in each.</param>
/// <param name="output">Takes the report.</param>
internal sealed class RedriveRun(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    public const string Name = "redrive";

    public const int VNodes = 4;

    private const int KeysUsual = 100;
    private const int JobsPerKey = 40;
    private readonly int _keyCount = options.Jobs ?? KeysUsual;
    private readonly LaneOrder _order = new(options.Jobs ?? KeysUsual);
    private readonly RunClock _clock = new();
    private readonly Report _report = new(Name);
    private volatile bool _isRepaired;

    private int JobCount => _keyCount * JobsPerKey;

    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync()
    {
        await using var recipient = await AnswerRecipient.StartAsync(job => Task.FromResult(AnswerTo(job)));
        var jobs = new RunJobs(cluster, Name);
        await jobs.PutRouteAsync(Name, recipient.Url);
        await StoreDeadJobsAsync();

        _isRepaired = true;
        var victim = await cluster.MostLeadersAsync();
        var operations = cluster.Client.Operations(RunJobs.Database);
        var started = await operations.StartAsync(new BulkChange(BulkAction.Redrive) { All = true });
        while (started.Changed == 0 && started.FinishedAt is null)
        {
            started = (await operations.GetAsync(started.Id!))!;
        }

        var arrivedCount = _order.ArrivedCount;
        await cluster.KillAsync(victim);
        var ended = await operations.WaitAsync(started.Id!);
        await _clock.WaitAsync(() => _order.ArrivedCount == JobCount || _order.Misplaced.Count > 0);

        _report.Say($"{victim.Name} was killed after {started.Changed} redriven and {arrivedCount} sent jobs");
        _report.Say($"{_order.ArrivedCount} jobs of {_keyCount} keys in order, {_order.RepeatedIds.Count} repeated");
        _report.Require(started.FinishedAt is null, "the redrive had ended before the kill");
        _report.Require(arrivedCount < JobCount, "no job waited at the kill");
        _report.Require(ended.Changed == JobCount, $"{ended.Changed} of {JobCount} jobs were redriven");
        _report.Require(_order.Misplaced.Take(10));
        _report.Require(_order.ArrivedCount == JobCount, "jobs are missing");
        await Repeats.AfterLostLeader.JudgeAsync(jobs.Jobs, _order.RepeatedIds, _report);
        return await _report.WriteAsync(output);
    }

    private RecipientAnswer AnswerTo(string job)
    {
        if (!_isRepaired)
        {
            return new RecipientAnswer(StatusCodes.Status410Gone);
        }

        _order.NoteArrival(job);
        return RecipientAnswer.Accepted;
    }

    /// <summary>All jobs have one trigger time, so only the order of writing ranks them.</summary>
    private async Task StoreDeadJobsAsync()
    {
        var jobs = Enumerable.Range(0, JobCount).Select(i => JobOf(i % _keyCount, i / _keyCount));
        foreach (var batch in jobs.Chunk(1_000))
        {
            await cluster.Client.Jobs(Name, RunJobs.Database).CreateManyAsync(batch);
        }

        var dead = new JobSearch { States = [JobState.Dead] };
        var endMs = _clock.NowMs + RunClock.PatienceMs;
        while ((await cluster.Client.CountAsync(dead, RunJobs.Database)).Total < JobCount && _clock.NowMs < endMs)
        {
            await _clock.WaitAsync(_clock.NowMs + 500);
        }
    }

    private static JobSpec JobOf(int key, int number) =>
        RunJobs.JobOf(LaneOrder.IdOf(key, number), triggerMs: 1, Name) with { Lane = new JobLane($"{key}") };
}
