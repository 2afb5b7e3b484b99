namespace TimeMachine.Grains.Cluster;

/// <summary>The purpose for which a node was started.</summary>
public enum NodeUse
{
    /// <summary>Other nodes may join it.</summary>
    Cluster,

    /// <summary>It stays the only node, so it waits for no other before it raises the feature level.</summary>
    Alone,

    /// <summary>A tool works on the directory of a node that runs alone. The node sends no webhooks, runs no
    /// schedules, and makes no backups. It keeps its feature level, because the directory's application may have an
    /// older version.</summary>
    Inspection,
}
