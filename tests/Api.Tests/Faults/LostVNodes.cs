using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Faults;

/// <summary>A state that the node in memory cannot have: the system group and two vnodes have lost their majority.
/// </summary>
internal sealed class LostVNodes : IRecoveryGrain
{
    public Task<RecoveryReply> RecoverAsync(string? confirmation) => Task.FromResult(new RecoveryReply
    {
        Groups =
        [
            new LostGroup { Node = "node1", HasSurvivor = true, UnappliedCount = 40 },
            new LostGroup { VNode = 3, Node = "node1", HasSurvivor = true, KeptUntilMs = 1_893_456_000_999 },
            new LostGroup { VNode = 7, Node = "node2" },
        ],
        AbsentNodes = ["node3"],
        Confirmation = confirmation is null ? "5f0c1c1e8f6a4b7f" : null,
        IsRecovered = confirmation is not null,
    });
}
