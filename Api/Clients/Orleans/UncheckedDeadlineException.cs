using System.Diagnostics.CodeAnalysis;

namespace TimeMachine.Orleans;

/// <summary>The store did not say whether a deadline is still set, so the grain has not received its job.</summary>
[GenerateSerializer, Alias("timemachine.unchecked-deadline")]
[SuppressMessage("Design", "CA1064", Justification = "Only the worker that has sent the job gets it.")]
internal sealed class UncheckedDeadlineException(string message) : Exception(message);
