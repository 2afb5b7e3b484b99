namespace TimeMachine.Chaos.Workers;

/// <summary>Two workers for each language: one lasts through the whole run, and deployments replace the other.
/// </summary>
internal sealed class Fleet : IDisposable
{
    /// <summary>Shorter than the longest healthy jobs, so deployments cut some of them off.</summary>
    private const int StopWithinSeconds = 3;

    private const int EndMsMax = 45_000;

    private static readonly (string Route, WorkerKind Lasting, WorkerKind Deployed)[] Languages =
    [
        ("dotnet", WorkerKind.DotNet, WorkerKind.DotNetEmbedded),
        ("typescript", WorkerKind.TypeScript, WorkerKind.TypeScriptEmbedded),
        ("python", WorkerKind.Python, WorkerKind.PythonAsync),
        ("tm", WorkerKind.Tm, WorkerKind.Tm),
    ];

    private readonly WorkerStart _usual;
    private readonly string _logDirectory;
    private readonly List<WorkerUsage> _lasting;
    private readonly List<string> _problems = [];
    private List<WorkerProcess> _deployed;
    private int _deploymentCount;

    public Fleet(WorkerStart usual, string logDirectory)
    {
        _usual = usual with { StopWithinSeconds = StopWithinSeconds };
        _logDirectory = logDirectory;
        _lasting = [.. Languages.Select(one => new WorkerUsage(Start(one.Lasting, one.Route, one.Route)))];
        _deployed = StartDeployment();
    }

    public static IEnumerable<string> Routes => Languages.Select(static language => language.Route);

    public IEnumerable<WorkerProcess> Running => _lasting.Select(static usage => usage.Worker).Concat(_deployed);

    /// <summary>Starts a new worker for each language, and stops the old one.</summary>
    public Task DeployAsync()
    {
        var old = _deployed;
        _deploymentCount++;
        _deployed = StartDeployment();
        return StopAsync(old);
    }

    public Task SampleAsync() => Task.WhenAll(_lasting.Select(static usage => usage.SampleAsync()));

    public async Task StopAndJudgeAsync(Report report)
    {
        await StopAsync([.. Running]);
        report.Say($"{_deploymentCount} deployments; {_problems.Count} workers ended early, late or with an error");
        report.Require(_problems);
        _lasting.ForEach(usage => usage.Judge(report));
    }

    public override string ToString() => string.Join("; ", _lasting);

    public void Dispose() => Running.ToList().ForEach(static worker => worker.Dispose());

    private List<WorkerProcess> StartDeployment() =>
        [.. Languages.Select(one => Start(one.Deployed, one.Route, $"{one.Route}-{_deploymentCount}"))];

    private WorkerProcess Start(WorkerKind kind, string route, string name) =>
        new(_usual with { Kind = kind, Routes = [route], Name = name });

    private async Task StopAsync(List<WorkerProcess> workers)
    {
        var ended = workers.FindAll(static worker => worker.Status is not null);
        _problems.AddRange(ended.Select(static worker => $"{worker.Start.Name} has ended by itself"));
        await Task.WhenAll(workers.Except(ended).Select(static worker => worker.SignalAsync("TERM")));
        await new RunClock().WaitAsync(() => workers.TrueForAll(static worker => worker.Status is not null), EndMsMax);
        foreach (var worker in workers)
        {
            var name = worker.Start.Name;
            if (worker.Status is var status and not 0)
            {
                _problems.Add(status is null ? $"{name} did not stop" : $"{name} has ended with status {status}");
            }

            await File.WriteAllLinesAsync(Path.Combine(_logDirectory, $"{name}.log"), worker.Log);
            worker.Dispose();
        }
    }
}
