using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Simulation.Checkers.Jobs;

/// <content>After a step back, a retry begins again with its original length. The rule <c>claim-due</c> compares the
/// result.</content>
public sealed partial class JobChecker
{
    private const long StepMsMin = 5_000;

    /// <summary>Returns whether a time is so far ahead of a command's that the clock must have stepped back.</summary>
    internal static bool IsTakenBack(long earlierMs, long timeMs) => earlierMs - timeMs > StepMsMin;

    private void Rewound(RewindWaits rewind)
    {
        var timeMs = rewind.Time.Value;
        foreach (var job in rewind.Jobs)
        {
            if (_keys.GetValueOrDefault(job.ToString()) is { Row.Status: JobStatus.Scheduled or JobStatus.Retrying } key
                && _versions.TryGetValue((key.Key, key.Row.Version), out var version)
                && IsTakenBack(version.ArmedMs, timeMs))
            {
                var dueMs = timeMs + Math.Max(0, version.DueMs - version.ArmedMs);
                version.FormerDueMs = version.DueMs;
                version.DueMs = Math.Max(version.TriggerMs, Math.Min(version.DueMs, dueMs));
                version.ArmedMs = timeMs;
            }
        }
    }
}
