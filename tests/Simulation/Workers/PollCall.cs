using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Simulation.Workers;

/// <summary>A worker's poll on its way to a node.</summary>
/// <param name="Client">The worker's address.</param>
/// <param name="Number">The worker's number of this poll.</param>
/// <param name="Request">The request.</param>
public sealed record PollCall(int Client, long Number, PollRequest Request);

/// <summary>The answer to a poll, on its way back.</summary>
/// <param name="Call">The poll.</param>
/// <param name="Answer">The answer.</param>
public sealed record PollAnswer(PollCall Call, JobAnswer Answer);
