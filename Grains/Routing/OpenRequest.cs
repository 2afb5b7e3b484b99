using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Routing;

/// <summary>A request that has not been answered: a single one, or an item of a batch.</summary>
/// <param name="Answer">Completes the task of a single request.</param>
/// <param name="Batch">The request's batch.</param>
/// <param name="Item">Its index in the batch.</param>
internal readonly record struct OpenRequest(TaskCompletionSource<JobAnswer>? Answer, JobBatch? Batch, int Item);
