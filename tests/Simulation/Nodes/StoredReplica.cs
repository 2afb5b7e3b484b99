using TimeMachine.Simulation.Rows;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The durable rows of one replica. Immutable.</summary>
/// <param name="Replica">The replica.</param>
/// <param name="Rows">The rows.</param>
internal sealed record StoredReplica(ReplicaId Replica, MemoryRowStore Rows);
