namespace TimeMachine.Api.Hosting;

/// <summary>Returns whether it is certain that the process with this lock file has ended. Only a local node can know
/// that: see docs/formats/local-directory.md.</summary>
public delegate bool ProcessEnded(ulong process);
