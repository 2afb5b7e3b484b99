namespace TimeMachine.Core.Engine;

/// <content>The cluster's feature level, as this node knows it.</content>
public sealed partial class MultiRaft
{
    /// <summary>The cluster's level. Nothing that needs a higher one is written here.</summary>
    public FeatureLevel Level => _log.Level;

    /// <summary>The highest level that this node reads.</summary>
    public FeatureLevel LevelMax => _options.LevelMax;

    /// <summary>The cluster's level if this node cannot read it; else the first. Such a node must end: a newer version
    /// has to take its place.</summary>
    public FeatureLevel LevelMissing { get; private set; }

    /// <summary>
    /// The cluster has reached a level: the system group decided so, or another node knows it. The log states the level
    /// before or together with the first record that needs it.
    /// </summary>
    /// <returns>False if this node cannot read that level. It takes in nothing that may need it.</returns>
    public bool TryFollow(FeatureLevel level)
    {
        if (level > _options.LevelMax)
        {
            LevelMissing = level > LevelMissing ? level : LevelMissing;
            return false;
        }

        _log.RaiseLevel(level);
        return true;
    }
}
