namespace TimeMachine.ConsoleApplication;

/// <summary>A job whose schedule and timeout the code declares.</summary>
internal sealed record Report;
