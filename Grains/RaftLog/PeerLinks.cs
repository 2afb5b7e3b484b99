using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using TimeMachine.Core.Engine;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Links;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.RaftLog;

/// <summary>Sends messages to other nodes: over the peer link if it has room, otherwise by one-way calls of the Raft
/// log grain. Drops messages to nodes that are not active members: Orleans would retry, wait and log errors.</summary>
/// <remarks>Null options disable the links. Source: docs/adr/0026-a-peer-link-beside-orleans.md.</remarks>
internal sealed partial class PeerLinks(
    LocalNode local,
    PeerLinkOptions? options,
    IGrainFactory grains,
    TimeProvider time,
    ILogger<PeerLinks> log) : IPeerLinks, IDisposable
{
    /// <summary>The engine's batches fit the link, unless a single append is larger than this.</summary>
    public const int BatchBytesMax = SmallBytesMax - PeerBatchHeader.Bytes - PeerBatchHeader.TrailerBytes;

    /// <summary>Larger messages, such as parts of snapshots, go through the grain. It uses another connection, so
    /// heartbeats do not wait behind them.</summary>
    private const int SmallBytesMax = 64 * 1024;

    /// <summary>After a data batch went through the grain, the next ones follow it for this long. If they overtook it,
    /// the follower would reject their entries.</summary>
    private static readonly TimeSpan DetourTime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<NodeId, Peer> _peers = new();
    private volatile Peer[] _all = [];
    private LinkListener? _listener;

    /// <summary>The number of nodes to which this node is trying to open a link. Thread-safe.</summary>
    public int UnlinkedCount => _all.Count(static peer => peer is { Dialer: not null, Link: null });

    /// <summary>Opens the port for the links of other nodes.</summary>
    /// <exception cref="IOException">The port is in use, or not allowed.</exception>
    public void Listen(IPAddress address)
    {
        try
        {
            _listener = options is null
                ? null
                : new LinkListener(address, options, time, log) { Watch = () => local.Host?.Watch };
        }
        catch (SocketException error)
        {
            throw new IOException(
                $"Port {options!.Port} (TimeMachine:Listen:LinkPort) cannot be used: {error.Message}.", error);
        }
    }

    public void Learn(ClusterPlan plan)
    {
        foreach (var node in plan.Nodes)
        {
            _peers.GetOrAdd(new NodeId(node.Id), _ => new Peer(node.Name, grains.RaftLog(node.Name)));
        }

        foreach (var (id, peer) in _peers)
        {
            // A new node may take the name. The node's thread closes a link that is still open.
            peer.IsForgotten = plan.ForgottenIds.Contains(id.Value);
            if (peer is { IsForgotten: true, Silo: null })
            {
                _peers.TryRemove(id, out _);
            }
        }

        _all = [.. _peers.Values.Where(peer => peer.Name != local.Name)];
    }

    /// <inheritdoc cref="IRaftLogGrain.OfferLinkAsync"/>
    public LinkOffer? Offer(NodeId node, SiloAddress silo, int version) =>
        version == LinkOffer.Version && _peers.TryGetValue(node, out var peer) && silo.Equals(peer.Silo)
            ? _listener?.Offer(node, frames => TryTake(node, peer, silo, frames))
            : null;

    public void SendBatch(NodeId peer, PeerChannel channel, ReadOnlySpan<byte> bytes)
    {
        if (FindActive(peer) is not { } found)
        {
            return;
        }

        var link = found.LinkFor(bytes.Length);
        if (channel == PeerChannel.Data)
        {
            if (link is null)
            {
                found.DetourAt = time.GetTimestamp();
            }

            if (found.DetourAt is { } since && time.GetElapsedTime(since) < DetourTime)
            {
                link = null;
            }
        }

        if (link is null)
        {
            // Earlier batches get a head start. If this one still overtakes them, Raft sends its entries again.
            found.Link?.Flush();
            found.Log.TakeBatchAsync(new Immutable<byte[]>(bytes.ToArray())).Ignore();
        }
        else
        {
            link.Add(FrameKind.Batch, bytes);
        }
    }

    public void SendMessage(NodeId node, byte[] bytes)
    {
        var peer = FindActive(node);
        if (peer?.LinkFor(bytes.Length) is { } link)
        {
            link.Add(FrameKind.Message, bytes);
        }
        else
        {
            peer?.Log.TakeMessageAsync(new Immutable<byte[]>(bytes)).Ignore();
        }
    }

    public void Flush()
    {
        foreach (var peer in _all)
        {
            peer.Link?.Flush();
            Refresh(peer);
        }

        Volatile.Write(ref _flushedAt, time.GetTimestamp());
    }

    /// <summary>Closes the links. The node's thread must have ended.</summary>
    public void Dispose()
    {
        _listener?.Dispose();
        foreach (var peer in _all)
        {
            peer.Dialer?.Dispose();
            peer.Dialer = null;
        }
    }

    private Peer? FindActive(NodeId node) => _peers.TryGetValue(node, out var peer) && Refresh(peer) ? peer : null;

    /// <summary>Replaces the link if the peer's process has changed: a link belongs to one process.</summary>
    /// <returns>Whether the node is an active member.</returns>
    private bool Refresh(Peer peer)
    {
        var members = local.Membership.CurrentSnapshot;
        var silo = ReferenceEquals(members, peer.Members) ? peer.Silo : members.Find(peer.Name);
        if (peer.IsForgotten)
        {
            silo = null;
        }

        peer.Members = members;
        if (!Equals(silo, peer.Silo))
        {
            peer.Dialer?.Dispose();
            peer.Silo = silo;
            peer.Dialer = silo is null || options is null || peer.Name == local.Name
                ? null
                : new LinkDialer(peer.Name, options, time, log);
            Dial(peer);
        }

        return silo is not null;
    }

    private void Dial(Peer peer) => peer.Dialer?.Start(
        peer.Silo!.Endpoint.Address,
        () => peer.Log.OfferLinkAsync(local.Self.Value, local.Silo, LinkOffer.Version));

    /// <summary>Another node. Only this node's thread changes it.</summary>
    private sealed class Peer(string name, IRaftLogGrain log)
    {
        /// <summary>Whether the plan has dropped the node. The thread that adopts a plan sets this.</summary>
        public bool IsForgotten { get; set; }

        public string Name => name;

        public IRaftLogGrain Log => log;

        /// <summary>The membership from which <see cref="Silo"/> was read.</summary>
        public ClusterMembershipSnapshot? Members { get; set; }

        /// <summary>The node's process; null if it is not an active member.</summary>
        public SiloAddress? Silo { get; set; }

        public LinkDialer? Dialer { get; set; }

        /// <summary>The timestamp at which the link last could not take a data batch.</summary>
        public long? DetourAt { get; set; }

        public OutboundLink? Link => Dialer?.Link;

        /// <summary>Returns the link if it can take a message of this size now.</summary>
        public OutboundLink? LinkFor(int bytes) =>
            bytes <= SmallBytesMax && Link is { HasRoom: true } link ? link : null;
    }
}
