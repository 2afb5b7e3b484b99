namespace TimeMachine.Core.Loop;

/// <summary>The cluster has reached a feature level that this version cannot read. The disk is unchanged.</summary>
public sealed class VersionTooOldException(FeatureLevel level, FeatureLevel levelMax)
    : Exception(TextOf(level, levelMax))
{
    /// <summary>Returns the error text, which tells operators what to do.</summary>
    public static string TextOf(FeatureLevel level, FeatureLevel levelMax) =>
        $"E{(int)ErrorCode.VersionTooOld:D3}: the cluster uses feature level {level}, and this node reads level "
        + $"{levelMax} at most. The data is intact. Install the newer version that has raised the level, and remove "
        + "the setting FeatureLevelMax if it is there.";
}
