using TimeMachine.Simulation.Lateness.Queues;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Tests.Runner;

/// <summary>A recipient that keeps responding gets each job once, however long its queue is.</summary>
public sealed class RecipientQueueTests
{
    private static readonly Dictionary<string, QueueCase> Cases = new()
    {
        ["a burst beside quick jobs"] = new(),
        ["a burst alone"] = new() { QuickCount = 0 },
        ["a burst after a herd of quick jobs"] = new() { QuickCount = 400, QuickEveryMs = 0, SlowAfterMs = 2_000 },
        ["a burst within a herd of quick jobs"] = new() { QuickCount = 400, QuickEveryMs = 1, SlowAfterMs = 100 },
        ["a stream"] = new() { SlowCount = 100, SlowEveryMs = 10, QuickEveryMs = 15 },
        ["a stream beside few quick jobs"] = new() { SlowEveryMs = 100, QuickCount = 20, QuickEveryMs = 700 },
        ["more jobs than connections"] = new() { SlowCount = 400, SlotCount = 4, WorkMs = 400 },
        ["short work"] = new() { SlowCount = 300, SlotCount = 1, WorkMs = 100 },
        ["work of almost the timeout"] = new() { SlowCount = 6, SlotCount = 1, WorkMs = 9_000 },
        ["uneven work"] = new() { SlowCount = 40, SlotCount = 3, WorkMs = 50, WorkSpreadMs = 6_000 },
        ["a concurrency above the slots"] = new() { SlowCount = 40, SlotCount = 1, Concurrency = 24 },
    };

    public static MatrixTheoryData<string, int, bool> All { get; } = new(Cases.Keys, [1, 3], [true, false]);

    /// <summary>The slow jobs of these cases are all sent before a queue is detected, and leave connections free.
    /// </summary>
    public static MatrixTheoryData<string, int> Bursts { get; } = new(
        ["a burst beside quick jobs", "a burst within a herd of quick jobs", "a stream", "uneven work"], [1, 3]);

    [Theory, Long]
    [MemberData(nameof(All))]
    public void Each_job_is_sent_once(string name, int nodeCount, bool hasLanes)
    {
        var setup = new QueueSetup(Cases[name] with { NodeCount = nodeCount, HasLanes = hasLanes });

        var result = SeedRunner.RunOne(seed: 1, setup);

        Assert.Empty(result.Violations);
    }

    [Theory, Long]
    [MemberData(nameof(Bursts))]
    public void Quick_lanes_stay_on_time(string name, int nodeCount)
    {
        var setup = new QueueSetup(Cases[name] with { NodeCount = nodeCount, QuickLateMsMax = 500 });

        var result = SeedRunner.RunOne(seed: 1, setup);

        Assert.Empty(result.Violations);
    }
}
