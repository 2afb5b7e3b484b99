namespace TimeMachine.Client;

/// <summary>A test server registers this service, and then runs the workers itself while it advances its clock.
/// </summary>
internal sealed class SteppedWorkers;
