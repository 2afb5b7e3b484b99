using System.Collections.Concurrent;
using Orleans.Concurrency;
using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

[GenerateSerializer]
public sealed record Close(string Text);

[GenerateSerializer]
public sealed record Settle(string Text);

public interface IScriptGrain : IGrainWithStringKey, IGrainWithJobs<Close>, IGrainJobHandler<Settle>
{
    [ResponseTimeout("00:05:00")]
    public Task RunAsync(int script);

    /// <summary>Begins a script beside a running call, as in a reentrant grain, and does not wait for it.</summary>
    [AlwaysInterleave]
    public Task BeginAsync(int script);
}

/// <summary>Runs a test's code in its turn. A job with the text <c>broken</c> fails.</summary>
public sealed class ScriptGrain(ConcurrentDictionary<int, Func<ScriptGrain, Task>> scripts, Inbox inbox)
    : Grain, IScriptGrain
{
    public IJobScheduler Jobs => ServiceProvider.GetRequiredService<IJobScheduler>();

    public SiloAddress Silo => ServiceProvider.GetRequiredService<ILocalSiloDetails>().SiloAddress;

    public GrainJob<Close> JobOf(string text) => this.GetGrainId().JobFor(new Close(text));

    public Task RunAsync(int script) => scripts[script](this);

    public Task BeginAsync(int script)
    {
        scripts[script](this).Ignore();
        return Task.CompletedTask;
    }

    public Task ReceiveJobAsync(Close job, GrainJobAttempt attempt, CancellationToken cancellationToken)
    {
        inbox.Enqueue($"{this.GetPrimaryKeyString()}: {job.Text}");
        return job.Text switch
        {
            "broken" => throw new InvalidOperationException("The auction is broken."),
            "again" => this.SetJobAsync(new Close("last"), TimeSpan.FromHours(1), null, cancellationToken),
            _ => Task.CompletedTask,
        };
    }

    public Task<JobOutcome> HandleJobAsync(Settle job, GrainJobAttempt attempt, CancellationToken cancellationToken)
    {
        inbox.Enqueue($"{this.GetPrimaryKeyString()}: {job.Text}");
        return Task.FromResult(JobOutcome.Done);
    }
}
