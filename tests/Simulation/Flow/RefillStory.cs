using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Flow;

/// <summary>Fills a new lane, and changes it within one commit of a refill. Random requests rarely meet that moment.
/// </summary>
/// <remarks>Job 0 holds the place, the lane's row lists the jobs 1 to 8, and a refill begins when two of them are
/// left.</remarks>
internal sealed class RefillStory(
    Draws draws, List<(long AfterMs, JobRequest Request)> story, string lane, JobContent content, long nowMs)
{
    private const int JobCount = 19;
    private const long FirstMs = 400;
    private const long SecondMs = 800;

    public void Add()
    {
        for (var number = 0; number < JobCount; number++)
        {
            Create(afterMs: 0, number);
        }

        switch (draws.Below(4))
        {
            case 0:
                AddChurn();
                break;
            case 1:
                AddEmptyList();
                break;
            default:
                AddOutdatedScan();
                break;
        }
    }

    private void AddChurn()
    {
        var everyMs = draws.Between(0, 4);
        for (var number = 0; number < JobCount - 4; number++)
        {
            var afterMs = FirstMs + (number * everyMs);
            Cancel(afterMs, number, number);
            if (draws.Chance(1, 3))
            {
                CreateBehind(afterMs, number + draws.Index(8));
            }
        }
    }

    /// <summary>The last job of a full refill gets the place before the next refill.</summary>
    private void AddEmptyList()
    {
        Cancel(FirstMs, first: 0, last: 8);
        Cancel(SecondMs, first: 9, last: 15);
    }

    /// <summary>After the leader's scan, a job enters the scanned range, and the list grows and shrinks again.
    /// </summary>
    private void AddOutdatedScan()
    {
        Cancel(FirstMs, first: 1, last: 5);
        Cancel(SecondMs, first: 6, last: 6);
        var afterMs = SecondMs + draws.Between(1, 3);
        CreateBehind(afterMs, number: 0);
        CreateBehind(afterMs, number: 10);
        Cancel(afterMs + draws.Between(0, 1), first: 7, last: 7);
    }

    private void Create(long afterMs, int number) => Create(afterMs, $"job-{number}", 2 * number);

    private void CreateBehind(long afterMs, int number) => Create(afterMs, $"extra-{story.Count}", (2 * number) + 1);

    private void Create(long afterMs, string name, int position) => story.Add((afterMs, new JobRequest
    {
        Kind = JobRequestKind.Create,
        Key = KeyOf(name),
        TriggerTime = new UnixMs(nowMs + 1_500 + position),
        Content = content,
    }));

    private void Cancel(long afterMs, int first, int last)
    {
        for (var number = first; number <= last; number++)
        {
            story.Add((afterMs, new JobRequest { Kind = JobRequestKind.Cancel, Key = KeyOf($"job-{number}") }));
        }
    }

    private JobKey KeyOf(string name) => FlowPlan.KeyOf($"{{{lane}}}{name}");
}
