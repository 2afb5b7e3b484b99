using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Backups;

/// <summary>The cluster as the node sees it that backs it up.</summary>
internal interface IOwnCluster : IBackupSource
{
    /// <summary>Tells all nodes that a complete backup was stored. Returns null, or why that has failed.</summary>
    public Task<ErrorReply?> RecordBackupAsync();
}
