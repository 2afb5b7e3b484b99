namespace TimeMachine.Silo.Sql;

/// <summary>Nodes of a release that cannot work with this one are running. The message is for the operator.</summary>
internal sealed class MixedClusterException(string message) : Exception(message);
