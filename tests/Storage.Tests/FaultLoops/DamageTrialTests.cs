using TimeMachine.StorageFaults;
using TimeMachine.StorageFaults.Damage;

namespace TimeMachine.Storage.Tests.FaultLoops;

/// <summary>A few seeds of the damage trial. <c>.ci/long storage</c> runs more.</summary>
public sealed class DamageTrialTests
{
    [Fact]
    public void Damage_to_a_single_node_costs_only_the_jobs_that_it_could_affect()
    {
        var lines = new List<string>();
        var trial = new DamageTrial(new FaultLoopOptions { Seed = 8, Rounds = 4 }, lines.Add);

        var isGood = trial.Run();

        Assert.True(isGood, string.Join('\n', lines));
        Assert.NotEqual(0, trial.RepairCount);
    }
}
