using System.Security.Cryptography;
using Orleans.Concurrency;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Links;

namespace TimeMachine.Grains.RaftLog;

/// <content>Forwards requests to their leaders, and handles the frames of other nodes.</content>
internal sealed partial class PeerLinks
{
    /// <summary>Calls with a larger payload go through the vnode's grain.</summary>
    private const int PayloadBytesMax = 4 * 1024;

    /// <summary>If the node's thread has not finished a turn for this long, forwarded requests do not wait for it.
    /// </summary>
    private static readonly TimeSpan StallMin = TimeSpan.FromMilliseconds(250);

    private readonly ulong _process = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
    private readonly ByteWriter _body = new();
    private long _flushedAt;

    /// <summary>Receives the id and the reply of each forwarded try, on any thread. The router sets it before it
    /// forwards a try.</summary>
    public Action<ulong, CallReply>? Replied { get; set; }

    /// <summary>Returns whether to send a try over the link rather than the vnode's grain. Thread-safe.</summary>
    public bool MayForward(in RouterSend send) => send.Call is KeyedCall { PayloadBytes: <= PayloadBytesMax }
        && time.GetElapsedTime(Volatile.Read(ref _flushedAt)) <= StallMin
        && _peers.TryGetValue(send.Node, out var peer) && peer.Link is { HasRoom: true };

    public bool TryForward(in RouterSend send)
    {
        if (_peers.GetValueOrDefault(send.Node)?.Link is not { WhyClosed: null } link)
        {
            return false;
        }

        _body.Clear();
        CallFrames.WriteCall(_body, new CallId(_process, send.TryId), send.Group, send.Call);
        link.Add(FrameKind.Call, _body.Written);
        return true;
    }

    /// <inheritdoc cref="IRaftLogGrain.TakeReplyAsync"/>
    public void TakeReply(byte[] reply)
    {
        var (id, read) = CallFrames.ReadReply(reply);
        if (id.Process == _process)
        {
            Replied?.Invoke(id.Number, read);
        }
    }

    /// <summary>Handles the frames of one read, on the node's thread or on that of their link.</summary>
    /// <returns>False if the sending process is no longer a member.</returns>
    private bool TryTake(NodeId node, Peer peer, SiloAddress silo, List<Frame> frames)
    {
        if (!silo.Equals(peer.Silo))
        {
            return false;
        }

        var host = local.Host;
        if (frames.Exists(static frame => frame.Kind != FrameKind.Reply))
        {
            host?.TakeFrames(node, frames);
        }

        foreach (var frame in frames)
        {
            if (frame.Kind == FrameKind.Reply)
            {
                TakeReply(frame.Body);
            }
            else if (frame.Kind == FrameKind.Call && host is null)
            {
                RefuseWhileClosed(peer, frame);
            }
        }

        return true;
    }

    public void SendReply(NodeId node, ReadOnlySpan<byte> reply)
    {
        // The node may have been removed and forgotten since its call.
        if (!_peers.TryGetValue(node, out var peer))
        {
            return;
        }

        if (peer.LinkFor(reply.Length) is { } link)
        {
            link.Add(FrameKind.Reply, reply);
        }
        else if (peer.Silo is not null)
        {
            peer.Log.TakeReplyAsync(new Immutable<byte[]>(reply.ToArray())).Ignore();
        }
    }

    /// <summary>Without a reply, the caller could not know that its request has no effect.</summary>
    private static void RefuseWhileClosed(Peer peer, Frame call)
    {
        var reply = new ByteWriter();
        CallFrames.WriteReply(reply, CallFrames.ReadCall(call.Body, default).Id, CallReply.Of(ErrorCode.NotLeader));
        peer.Log.TakeReplyAsync(new Immutable<byte[]>(reply.Written.ToArray())).Ignore();
    }
}
