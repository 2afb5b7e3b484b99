namespace TimeMachine.Core.Engine;

public sealed partial class MultiRaft
{
    /// <summary>The cluster's feature level as known here, and at least <see cref="FeatureLevel.Floor"/>. The node
    /// writes nothing that needs a higher one.</summary>
    public FeatureLevel Level => _log.Level;

    /// <summary>The highest level that this node reads.</summary>
    public FeatureLevel LevelMax => _options.LevelMax;

    /// <summary>The cluster's level if this node cannot read it; otherwise none. A node that cannot read the
    /// cluster's level must stop and be upgraded.</summary>
    public FeatureLevel LevelMissing { get; private set; }

    /// <summary>Adopts a level that the system group decided or another node reported. The log records the level before
    /// or together with the first record that needs it.</summary>
    /// <returns>False if this node cannot read that level. It must then drop any input that may need it.</returns>
    public bool TryFollow(FeatureLevel level)
    {
        if (level > _options.LevelMax)
        {
            if (level > LevelMissing)
            {
                LevelMissing = level;
            }

            return false;
        }

        _log.RaiseLevel(level);
        return true;
    }
}
