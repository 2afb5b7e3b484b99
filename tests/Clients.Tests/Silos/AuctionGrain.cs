using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

[GenerateSerializer]
public sealed record AuctionEnd(bool IsFinal);

public interface IAuctionGrain : IGrainWithIntegerKey, IGrainWithJobs<AuctionEnd>
{
    public Task SetEndAsync(bool isFinal);
}

/// <summary>Extends its auction once, while the job of the first deadline runs.</summary>
[GrainType("extended-auction")]
public sealed class AuctionGrain(IJobScheduler jobs, Inbox inbox) : Grain, IAuctionGrain
{
    public Task SetEndAsync(bool isFinal) => jobs.SetAsync(
        this.JobFor(new AuctionEnd(isFinal)), TimeSpan.FromMinutes(1), $"auction-{this.GetPrimaryKeyLong()}");

    public Task ReceiveJobAsync(AuctionEnd job, GrainJobAttempt attempt, CancellationToken cancellationToken)
    {
        if (!job.IsFinal)
        {
            return SetEndAsync(isFinal: true);
        }

        inbox.Enqueue((int)this.GetPrimaryKeyLong());
        return Task.CompletedTask;
    }
}
