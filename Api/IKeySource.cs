namespace TimeMachine.Api;

/// <summary>Provides the keys that the cluster stores. A node has a copy; the separate process fetches them.</summary>
public interface IKeySource
{
    /// <summary>Reads the keys.</summary>
    /// <returns>Null if the copy may be out of date. No stored key may be accepted then.</returns>
    public ValueTask<StoredKeys?> ReadAsync();
}
