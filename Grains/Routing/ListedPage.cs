using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Routing;

/// <summary>A page of jobs, or an error. <paramref name="Next"/> is null on the last page.</summary>
internal sealed record ListedPage(IReadOnlyList<JobView> Jobs, ListCursor? Next, ErrorCode Code);
