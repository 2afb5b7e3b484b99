namespace TimeMachine.Chaos.Memory;

/// <summary>A run cannot continue: a process has ended, or a request has failed for good.</summary>
internal sealed class RunFailedException(string message) : Exception(message);
