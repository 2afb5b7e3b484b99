namespace TimeMachine.Grains.Links;

/// <summary>The settings of a node's peer links.</summary>
public sealed record PeerLinkOptions
{
    /// <summary>The port on the silo's address: 0 to 65,535. With 0, the system chooses a free port.</summary>
    public int Port { get; init; }

    /// <summary>Wraps a connection to another node, for example in TLS. It may block, and throws if it rejects the
    /// peer. It must use only the synchronous methods of the stream.</summary>
    public Func<Stream, Stream> SecureOutbound { get; init; } = static plain => plain;

    /// <summary>Like <see cref="SecureOutbound"/>, for a connection from another node.</summary>
    public Func<Stream, Stream> SecureInbound { get; init; } = static plain => plain;
}
