namespace TimeMachine.ConsoleApplication;

/// <summary>A job that fails for good at its first attempt, and succeeds at the second.</summary>
internal sealed record Invoice(string Id);
