using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>An applied request, with its result and its time on the <see cref="Replication.LogClock"/>.</summary>
internal readonly record struct KnownRequest(RequestId Id, MonoMs At, JobAnswer Answer);
