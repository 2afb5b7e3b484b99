using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Cluster;

/// <content>The cluster's feature level. The plan has a copy, so that a node that cannot read the level notices it
/// before it opens its disk.</content>
internal sealed partial class NodeService
{
    private volatile ushort _level;
    private bool _isTooOld;

    /// <summary>The cluster's level, as last sampled.</summary>
    public FeatureLevel Level => new(_level);

    /// <summary>The highest level that this node reads.</summary>
    public FeatureLevel LevelMax =>
        new((ushort)Math.Min(FeatureLevel.Newest.Value, _options.Node.FeatureLevelMax));

    /// <summary>Ends a running node whose version cannot read the cluster's level.</summary>
    private void EndIfTooOld(int level)
    {
        if (level <= LevelMax.Value || _isTooOld)
        {
            return;
        }

        _isTooOld = true;
        Refuse(new VersionTooOldException(new FeatureLevel((ushort)level), LevelMax));
    }
}
