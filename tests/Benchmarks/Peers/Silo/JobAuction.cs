using TimeMachine.Orleans;

namespace TimeMachine.BenchmarkSilo;

/// <summary>The job of a deadline.</summary>
[GenerateSerializer]
public sealed record Close(DateTimeOffset Due);

/// <summary>Keeps its deadline as a grain job.</summary>
[GrainType(Type)]
public sealed class JobAuction : Grain, IAuction, IGrainWithJobs<Close>
{
    public const string Type = "job-auction";

    public Task PingAsync() => Task.CompletedTask;

    public Task SetAsync(DateTimeOffset due) => this.SetJobAsync(new Close(due), due);

    public async Task ReadAsync() =>
        _ = await this.GetJobTimeAsync<Close>() ?? throw new KeyNotFoundException($"{GrainContext} has no job.");

    public Task CancelAsync() => this.CancelJobAsync<Close>();

    public Task ReceiveJobAsync(Close job, GrainJobAttempt attempt, CancellationToken cancellationToken)
    {
        Arrivals.Report(this, DateTimeOffset.UtcNow - job.Due);
        return Task.CompletedTask;
    }
}
