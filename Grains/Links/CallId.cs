namespace TimeMachine.Grains.Links;

/// <summary>Matches a reply to its call. <paramref name="Process"/> is a random id of the calling process. Without it,
/// a restarted node could mistake a reply to its previous process for the reply to a new call.</summary>
internal readonly record struct CallId(ulong Process, ulong Number);
