using TimeMachine.Client;

class Application(int typeCount)
{
    public const int HandlersMax = 20;
    private const int JobsOfType = 20;
    private readonly Handlers _handlers = new(HandlersMax);
    private readonly List<Func<IJobScheduler, Task>> _creates = [];
    private IHost _host = null!;

    public async Task StartAsync()
    {
        Requests.Sender.Value = this;
        var builder = Host.CreateApplicationBuilder();
        builder.Configuration["TimeMachine:LocalNode:Node:AllowUnsafeDisk"] = "true";
        var timeMachine = builder.Services.AddTimeMachine().UseLocalNode($"data/{typeCount}");
        timeMachine.UseDefaults(new() { Retries = new(10, over: TimeSpan.FromHours(4)), HandlersMax = HandlersMax });
        AddTypes<int>(timeMachine);
        _host = builder.Build();
        await _host.StartAsync();
    }

    public Task StopAsync() => _host.StopAsync();

    public async Task<Handlers> RunBacklogAsync()
    {
        var jobs = _host.Services.GetRequiredService<IJobScheduler>();
        foreach (var create in _creates)
        {
            await Task.WhenAll(Enumerable.Range(0, JobsOfType).Select(_ => create(jobs)));
        }

        await _handlers.RunAsync(typeCount * JobsOfType);
        return _handlers;
    }

    /// <summary>Each type wraps the one before it. Two of every three have a schedule.</summary>
    private void AddTypes<T>(TimeMachineBuilder timeMachine)
    {
        var number = _creates.Count;
        var options = new JobTypeOptions<Work<T>>
        {
            Name = $"type-{number}",
            Schedule = number % 3 == 0 ? null : new(new Work<T>(), cron: "0 0 29 2 *"),
        };
        timeMachine.AddJobType(() => _handlers.HandleAsync(number), options);
        _creates.Add(jobs => jobs.ScheduleAsync(new Work<T>(), after: TimeSpan.Zero));
        if (_creates.Count < typeCount)
        {
            AddTypes<Work<T>>(timeMachine);
        }
    }
}

record Work<T>;
