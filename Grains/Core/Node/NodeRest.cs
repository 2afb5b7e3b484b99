namespace TimeMachine.Core.Node;

/// <summary>Decides whether a node that never has peers may rest: it then wakes only for the deadlines of its jobs and
/// calls, and every <see cref="Engine.MultiRaft.RestMs"/> for its regular checks.</summary>
/// <remarks>Many retries and checks have no timer, and rely on a turn every second. They are needed after an applied
/// entry, after a clock step and during a fault, so the node does not rest at those times.</remarks>
internal sealed class NodeRest(NodeContext node, DutyList duties)
{
    /// <summary>Longer than the period of each count and check that follows a change.</summary>
    private const int SettleMs = 5_000;

    /// <summary>A smaller move of the wall clock delays no job, because jobs are claimed ahead of their time.</summary>
    private const int DriftMsMax = 5;

    private MonoMs _stirredAt;

    /// <summary>Returns whether the wall clock differs from what the last sample predicts.</summary>
    public bool IsStep(MonoMs now, UnixMs wall) => Math.Abs(wall - node.Clock.Due.Wall(now)) > DriftMsMax;

    /// <summary>Prevents resting for <see cref="SettleMs"/> ms.</summary>
    public void Stir(MonoMs now)
    {
        _stirredAt = now;
        node.Engine.IsResting = false;
    }

    /// <summary>Called at the end of each turn.</summary>
    public void Advance(MonoMs now) => node.Engine.IsResting = node.Options.System.IsAlone
        && now - _stirredAt >= SettleMs
        && node.Engine.MayRest
        && node.Replicas.Checkpoints.MayRest
        && duties.MayRest;
}
