namespace TimeMachine.Grains.Links;

/// <summary>Identifies a call in its reply.</summary>
/// <param name="Process">A random number of the calling process. Without it, a restarted node could take a reply to its
/// previous process for the reply to a new call.</param>
/// <param name="Number">The number of the call in that process.</param>
internal readonly record struct CallId(ulong Process, ulong Number);
