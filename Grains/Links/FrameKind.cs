namespace TimeMachine.Grains.Links;

/// <summary>The content of a frame. The numbers are append-only.</summary>
internal enum FrameKind : byte
{
    /// <summary>Asks the receiver to show that the link works.</summary>
    Ping = 1,

    /// <summary>A batch of Raft messages.</summary>
    Batch = 2,

    /// <summary>Another message of a node.</summary>
    Message = 3,

    /// <summary>A request for a vnode.</summary>
    Call = 4,

    /// <summary>The answer to a call.</summary>
    Reply = 5,
}
