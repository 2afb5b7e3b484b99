using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Lateness.Queues;

/// <summary>Creates the jobs of a <see cref="QueueCase"/>, and checks that each is accepted with one request.</summary>
internal sealed class QueueProducer(TimedCluster cluster, QueueCase queueCase)
    : RouteProducer(cluster, WebhookKinds.Hook("queue") with { Concurrency = queueCase.Concurrency }), IChecker
{
    private const int DelayMs = 3_000;
    private const long CheckEveryUs = 500_000;
    private readonly Dictionary<string, UnixMs> _dueAt = [];

    public void AfterEvent(World world, int address)
    {
        // The requests are checked on a timer.
    }

    /// <summary>Called only if the run has not been stopped.</summary>
    public void AtEnd(World world) => world.Violate("not-delivered", "the recipient has not accepted all jobs");

    protected override long CreateJobs()
    {
        if (_dueAt.Count > 0)
        {
            Check();
        }
        else
        {
            Create("quick", queueCase.QuickCount, DelayMs, queueCase.QuickEveryMs);
            Create(QueueingRecipient.Slow, queueCase.SlowCount, DelayMs + queueCase.SlowAfterMs, queueCase.SlowEveryMs);
        }

        return NowUs + CheckEveryUs;
    }

    private void Create(string name, int count, int afterMs, int everyMs)
    {
        for (var i = 0; i < count; i++)
        {
            var due = Wall + afterMs + (i * everyMs);
            var key = Create($"{{{name}{i}}}job", due, queueCase.HasLanes ? new LaneTerms(1) : default);
            _dueAt.Add(key.ToString(), due);
        }
    }

    private void Check()
    {
        var sends = Cluster.Observer.Recipients.Sends;
        if (sends.FirstOrDefault(static send => send.Info.Attempt > 1) is { } repeat)
        {
            Cluster.World.Violate("repeated-in-queue", $"{repeat.Info.Key} is sent again");
        }
        else if (sends.Count(static send => send.SawSuccess) == _dueAt.Count)
        {
            CheckLateness(sends);
            Cluster.World.Stop();
        }
    }

    private void CheckLateness(IReadOnlyList<SendRecord> sends)
    {
        var lateMs = sends.Where(static send => !QueueingRecipient.IsSlow(send.Info))
            .Max(send => (long?)(send.StartUs / 1_000) - _dueAt[send.Info.Key].Value);
        if (lateMs > queueCase.QuickLateMsMax)
        {
            Cluster.World.Violate("late-beside-queue", $"a quick job is {lateMs} ms late");
        }
    }
}
