using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Lateness.Queues;

/// <summary>Creates the jobs of a <see cref="QueueCase"/>, and checks that each is accepted with one request.</summary>
internal sealed class QueueProducer(TimedCluster cluster, QueueCase queueCase)
    : RouteProducer(cluster, WebhookKinds.Hook("queue") with { Concurrency = queueCase.Concurrency }), IChecker
{
    private const int DelayMs = 3_000;
    private const long CheckEveryUs = 500_000;
    private bool _hasJobs;

    public void AfterEvent(World world, int address)
    {
        // The requests are checked on a timer.
    }

    /// <summary>Called only if the run has not been stopped.</summary>
    public void AtEnd(World world) => world.Violate("not-delivered", "the recipient has not accepted all jobs");

    protected override long CreateJobs()
    {
        if (_hasJobs)
        {
            Check();
        }
        else
        {
            Create("quick", queueCase.QuickCount, DelayMs, queueCase.QuickEveryMs);
            Create(QueueingRecipient.Slow, queueCase.SlowCount, DelayMs + queueCase.SlowAfterMs, queueCase.SlowEveryMs);
            _hasJobs = true;
        }

        return NowUs + CheckEveryUs;
    }

    private void Create(string name, int count, int afterMs, int everyMs)
    {
        for (var i = 0; i < count; i++)
        {
            Create($"{{{name}{i}}}job", Wall + afterMs + (i * everyMs), queueCase.HasLanes ? new LaneTerms(1) : default);
        }
    }

    private void Check()
    {
        var sends = Cluster.Observer.Recipients.Sends;
        if (sends.FirstOrDefault(static send => send.Info.Attempt > 1) is { } repeat)
        {
            Cluster.World.Violate("repeated-in-queue", $"{repeat.Info.Key} is sent again");
        }
        else if (sends.Count(static send => send.SawSuccess) == queueCase.QuickCount + queueCase.SlowCount)
        {
            Cluster.World.Stop();
        }
    }
}
