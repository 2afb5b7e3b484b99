namespace TimeMachine.Simulation.Checkers.Raft;

/// <summary>The newest entry and hard state that a node's log has accepted for a group, synced or not.</summary>
public readonly record struct AppendedRecords(LogIndex LastEntry, HardFact Hard)
{
    /// <summary>Whether the log has accepted this hard state or a later one.</summary>
    public bool Covers(HardFact hard) =>
        Hard.Commit >= hard.Commit
        && (Hard.Term > hard.Term || (Hard.Term == hard.Term && (hard.Vote == default || hard.Vote == Hard.Vote)));
}
