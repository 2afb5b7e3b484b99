namespace TimeMachine.Core.Replication;

/// <summary>Rows as they were at one moment, in key order.</summary>
public interface IRowSource
{
    /// <summary>Reads the next row. Returns false after the last one.</summary>
    public bool TryRead(out StoredRow row);
}
