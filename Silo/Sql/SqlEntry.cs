using TimeMachine.Silo.Links;

namespace TimeMachine.Silo.Sql;

/// <summary>The SQL database of a starting node, and the values that the node has taken from it.</summary>
internal sealed record SqlEntry(SqlDatabase Database, ClusterSecret Secret, int Generation);
