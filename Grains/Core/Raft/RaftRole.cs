namespace TimeMachine.Core.Raft;

/// <summary>The current role of a replica in its group.</summary>
public enum RaftRole : byte
{
    /// <summary>Follows a leader, or waits for one.</summary>
    Follower = 0,

    /// <summary>Checks whether it could win an election, without starting a new term (thesis 9.6).</summary>
    PreCandidate = 1,

    /// <summary>Asks for votes in a new term.</summary>
    Candidate = 2,

    /// <summary>Leads the group in its term.</summary>
    Leader = 3,
}
