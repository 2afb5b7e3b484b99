namespace TimeMachine.Storage.JobStore;

/// <summary>What a read does if a block is not in the cache.</summary>
internal enum DiskAccess
{
    /// <summary>It fails.</summary>
    None,

    /// <summary>A background thread reads the disk.</summary>
    Background,

    /// <summary>The thread that owns the rows reads the disk.</summary>
    Blocking,
}
