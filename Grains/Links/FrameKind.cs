namespace TimeMachine.Grains.Links;

/// <summary>The content of a frame. The numbers are append-only.</summary>
internal enum FrameKind : byte
{
    /// <summary>Asks the other end for a response, to check that the link works.</summary>
    Ping = 1,

    /// <summary>A batch of Raft messages.</summary>
    Batch = 2,

    /// <summary>Any other message between nodes.</summary>
    Message = 3,

    /// <summary>A request for a vnode.</summary>
    Call = 4,

    /// <summary>The response to a call.</summary>
    Reply = 5,
}
