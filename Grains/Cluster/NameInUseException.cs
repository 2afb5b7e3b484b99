namespace TimeMachine.Grains.Cluster;

/// <summary>Another process is active in the cluster under the node's name.</summary>
public sealed class NameInUseException(string message) : InvalidOperationException(message);
