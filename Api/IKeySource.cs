namespace TimeMachine.Api;

/// <summary>Provides the keys that the cluster stores. A node has a copy; the separate process fetches them.</summary>
public interface IKeySource
{
    /// <summary>Reads the key with a SHA-256, if there is one. The result may have further keys.</summary>
    /// <returns>Null if the copy may be out of date. No stored key may be accepted then.</returns>
    public ValueTask<StoredKeys?> FindAsync(byte[] sha256);
}
