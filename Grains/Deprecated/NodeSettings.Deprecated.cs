namespace TimeMachine.Grains.Cluster;

public sealed partial class NodeSettings
{
    /// <summary>The section of the configuration.</summary>
    [Obsolete("A node does not read this constant. Name the section in your host.")]
    public const string Section = "TimeMachine:Node";
}
