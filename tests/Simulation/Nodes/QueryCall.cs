using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Simulation.Nodes;

/// <summary>A query on its way to a node.</summary>
/// <param name="Client">The client's address.</param>
/// <param name="Number">The client's number of this try.</param>
/// <param name="Group">The target group.</param>
/// <param name="Query">The query.</param>
public sealed record QueryCall(int Client, long Number, GroupId Group, VNodeQuery Query);

/// <summary>The answer on its way back.</summary>
/// <param name="Call">The call.</param>
/// <param name="Answer">The answer.</param>
/// <param name="Leader">The leader, if the answer is NotLeader and it is known.</param>
public sealed record QueryAnswer(QueryCall Call, JobAnswer Answer, NodeId Leader);
