namespace TimeMachine.Core.Raft;

/// <summary>The messages of a group. Numbers are stable and append-only.</summary>
public enum RaftMessageKind : byte
{
    /// <summary>Asks whether the receiver would grant a vote (thesis 9.6).</summary>
    RequestPreVote = 1,

    /// <summary>Grants or rejects a pre-vote.</summary>
    PreVoteResponse = 2,

    /// <summary>Requests a vote (paper 5.2).</summary>
    RequestVote = 3,

    /// <summary>Grants or rejects a vote.</summary>
    VoteResponse = 4,

    /// <summary>Carries the entries that follow a given one (paper 5.3).</summary>
    AppendEntries = 5,

    /// <summary>Acknowledges entries, or rejects them with a hint.</summary>
    AppendResponse = 6,

    /// <summary>Shows that the leader is alive. Carries the match index, commit index and read round.</summary>
    Heartbeat = 7,

    /// <summary>Confirms a read round and reports the applied index.</summary>
    HeartbeatResponse = 8,

    /// <summary>Carries a chunk of a snapshot (paper 7).</summary>
    InstallSnapshot = 9,

    /// <summary>Requests the next chunk, or confirms the installation.</summary>
    InstallSnapshotResponse = 10,

    /// <summary>Makes the receiver campaign at once (thesis 3.10).</summary>
    TimeoutNow = 11,

    /// <summary>The heartbeat response of a replica that lacks rows.</summary>
    RowsWanted = 12,
}

/// <summary>A message of one group. All kinds share this struct, and each uses only some of its fields.</summary>
public record struct RaftMessage
{
    /// <summary>Determines which of the other fields are used.</summary>
    public RaftMessageKind Kind { get; set; }

    public GroupId Group { get; set; }

    public ReplicaId From { get; set; }

    /// <summary>The receiving replica. Any other replica ignores the message.</summary>
    public ReplicaId To { get; set; }

    /// <summary>The sender's term. A pre-vote request and its grant carry the proposed term instead.</summary>
    public Term Term { get; set; }

    /// <summary>
    /// AppendEntries: the index before the entries. Vote requests: the candidate's last index. AppendResponse: the
    /// match index, or the rejected index. Heartbeat: the last index that the receiver acknowledged in this term.
    /// InstallSnapshot: the snapshot's index. RowsWanted: the index before the sender's first entry.
    /// </summary>
    public LogIndex Index { get; set; }

    /// <summary>The term at <see cref="Index"/>.</summary>
    public Term LogTerm { get; set; }

    /// <summary>The leader's commit index, as far as the receiver may trust it.</summary>
    public LogIndex Commit { get; set; }

    /// <summary>Responses: whether the request was rejected.</summary>
    public bool IsRejected { get; set; }

    /// <summary>A rejected append: the highest index at which the follower's log may match.</summary>
    public LogIndex HintIndex { get; set; }

    /// <summary>The follower's term at <see cref="HintIndex"/>.</summary>
    public Term HintTerm { get; set; }

    /// <summary>RequestVote: the leader asked for this election, so a live leader does not prevent the vote.</summary>
    public bool IsForced { get; set; }

    /// <summary>Heartbeats and their responses: the number of the round.</summary>
    public long ReadRound { get; set; }

    /// <summary>Append and heartbeat responses: the follower's applied index.</summary>
    public LogIndex Applied { get; set; }

    /// <summary>Outgoing AppendEntries: the first index. The codec reads the entries from the sender's log.</summary>
    public LogIndex EntriesFirst { get; set; }

    /// <summary>AppendEntries: the number of entries.</summary>
    public int EntryCount { get; set; }

    /// <summary>AppendEntries: the encoded entries, if they were received or read from disk.</summary>
    public ReadOnlyMemory<byte> EntriesBytes { get; set; }

    /// <summary>Snapshots: the id of the transfer.</summary>
    public ulong SnapshotId { get; set; }

    /// <summary>Snapshots: the offset of the chunk. In a response: the offset that is needed next.</summary>
    public long Offset { get; set; }

    /// <summary>Snapshots: whether this is the last chunk. In a response: whether the snapshot is installed.</summary>
    public bool IsLast { get; set; }

    /// <summary>Snapshots: the content of the chunk.</summary>
    public ReadOnlyMemory<byte> ChunkBytes { get; set; }

    /// <summary>Snapshots: the encoded configuration at the snapshot's index.</summary>
    public ReadOnlyMemory<byte> ConfigurationBytes { get; set; }

    /// <summary>AppendEntries: the index of the last entry.</summary>
    public readonly LogIndex EntriesLast => EntriesFirst + EntryCount - 1;
}
