using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Fakes;

/// <summary>The activity of a database in which nothing happens.</summary>
internal sealed class FakeActivity(FakeCluster cluster) : IActivityGrain
{
    public Task<ActivityReply> GetAsync()
    {
        cluster.ThrowFault();
        return Task.FromResult(new ActivityReply { NowMs = cluster.NowMs, IsComplete = true });
    }
}
