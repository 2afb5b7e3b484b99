namespace TimeMachine.Api.Tls;

/// <summary>The role that the peer of a connection must have.</summary>
internal enum PeerRole
{
    /// <summary>A node: its certificate must be valid for server authentication.</summary>
    Node = 1,

    /// <summary>A client with any certificate from the authority. Without one, it needs an API key.</summary>
    AnyClient = 2,
}
