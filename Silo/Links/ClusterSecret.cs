using System.Security.Cryptography;

namespace TimeMachine.Silo.Links;

/// <summary>The random secret that the nodes of a cluster share, and one derived key for each purpose.</summary>
internal sealed class ClusterSecret(byte[] secret)
{
    /// <summary>The secret's name in the SQL database.</summary>
    public const string Name = "nodes";

    /// <summary>The name in the SQL database of the key that encrypts the credentials of routes.</summary>
    public const string RouteKeyName = "routes";

    /// <summary>The size of each secret in the SQL database.</summary>
    public const int SecretBytes = 32;

    private const int KeyBytes = 32;

    /// <summary>The keys for the credentials of routes. The first one encrypts; each can decrypt.</summary>
    public IReadOnlyList<byte[]> RouteKeys { get; init; } = [];

    /// <summary>The secret itself, to write it back to the SQL database.</summary>
    public byte[] Bytes => secret;

    /// <summary>Distinguishes the cluster from others of the same name. It is not secret.</summary>
    public string Identity { get; init; } = "";

    /// <summary>Authenticates connections between nodes.</summary>
    public byte[] LinkKey => Derive("connections between nodes"u8);

    /// <summary>Authenticates grain calls between nodes.</summary>
    public string CallToken => Convert.ToBase64String(Derive("calls between nodes"u8));

    private byte[] Derive(ReadOnlySpan<byte> purpose)
    {
        var key = new byte[KeyBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, key, salt: [], purpose);
        return key;
    }
}
