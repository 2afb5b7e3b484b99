using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Grains.Links;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Sizes;

/// <summary>Counts what the nodes send over their peer links, their syncs and their turns.</summary>
/// <remarks>A message is one write to a socket: all frames that a turn has for one peer.</remarks>
internal sealed class Traffic
{
    private readonly ByteWriter _writer = new();

    /// <summary>The bytes of each message, without the headers of TCP and TLS.</summary>
    public Dictionary<(int From, int To, long SentUs), int> Messages { get; } = [];

    /// <summary>The Raft messages of the system group, and the requests and responses for permits. Its leader sends or
    /// receives each of them.</summary>
    public long SystemCount { get; private set; }

    public long SyncCount { get; set; }

    public long TurnCount { get; set; }

    public void Clear()
    {
        Messages.Clear();
        Messages.TrimExcess();
        SystemCount = 0;
        SyncCount = 0;
        TurnCount = 0;
    }

    public void OnArrival(int to, in SimMessage frame)
    {
        if (frame.From == to)
        {
            return;
        }

        var message = (frame.From, to, frame.SentUs);
        Messages[message] = Messages.GetValueOrDefault(message) + Frame.HeadBytes + BodyBytesOf(frame);
        SystemCount += frame.Lane switch
        {
            SimNode.CallLane => 0,
            SimNode.MessageLane => IsAboutPermits(frame.Bytes) ? 1 : 0,
            _ => CountSystemMessages(frame.Bytes),
        };
    }

    private static bool IsAboutPermits(ReadOnlyMemory<byte> bytes) =>
        NodeMessage.TryDecode(bytes, out var message) == ErrorCode.None
        && message.Kind is NodeMessageKind.PermitRequest or NodeMessageKind.PermitResponse;

    private static int CountSystemMessages(ReadOnlyMemory<byte> batch)
    {
        var body = batch[PeerBatchHeader.Bytes..^PeerBatchHeader.TrailerBytes];
        var count = 0;
        for (var position = 0; position < body.Length;)
        {
            if (!Pulse.TryRead(body, ref position, out _))
            {
                var isRead = RaftMessageCodec.TryRead(body, ref position, out var message);
                Invariant.Require(isRead);
                count += message.Group.IsSystem ? 1 : 0;
            }
        }

        return count;
    }

    /// <summary>The simulator passes calls and replies as objects, so they are encoded here.</summary>
    private int BodyBytesOf(in SimMessage frame)
    {
        _writer.Clear();
        if (frame.Attachment is ClientCall call)
        {
            CallFrames.WriteCall(_writer, new CallId(call.Epoch, call.TryId), call.Group, call.Request);
        }
        else if (frame.Attachment is ClientAnswer(var asked, var answer, var leader))
        {
            CallFrames.WriteReply(_writer, new CallId(asked.Epoch, asked.TryId), new CallReply(answer, leader));
        }

        return frame.Bytes.Length + _writer.Written.Length;
    }
}
