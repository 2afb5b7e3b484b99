using System.Globalization;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Checkers;

namespace TimeMachine.Simulation.Workers;

/// <summary>The rule <c>lease-progress</c>: an attempt gets the last progress that was confirmed to an earlier one, or
/// a newer one.</summary>
internal sealed class ProgressChecker(ViolationLog violations)
{
    private readonly Dictionary<(JobKey Key, CommandNumber Claim), int> _confirmed = [];
    private readonly Dictionary<JobKey, List<CommandNumber>> _claims = [];

    /// <summary>Returns a value that sorts after those of earlier claims and lower numbers.</summary>
    public static string ValueOf(PulledJob job, int sequence) => ValueOf(job.Lease.Claim, sequence);

    public void Confirmed(ExtendLease extend)
    {
        var lease = (extend.Key, extend.Lease.Claim);
        _confirmed[lease] = Math.Max(_confirmed.GetValueOrDefault(lease), extend.Note?.Sequence ?? 0);
    }

    /// <summary>A released job counts as not begun, so it keeps no progress.</summary>
    public void Released(PulledJob job) => _claims[job.Key].Remove(job.Lease.Claim);

    public void HandedOut(PulledJob job)
    {
        _claims.TryAdd(job.Key, []);
        foreach (var claim in _claims[job.Key].Where(earlier => earlier < job.Lease.Claim))
        {
            var sequence = _confirmed.GetValueOrDefault((job.Key, claim));
            if (sequence > 0 && string.CompareOrdinal(job.Content.Progress, ValueOf(claim, sequence)) < 0)
            {
                violations.Add("lease-progress", $"{job.Key} lacks the progress {sequence} of its claim {claim}");
            }
        }

        _claims[job.Key].Add(job.Lease.Claim);
    }

    private static string ValueOf(CommandNumber claim, int sequence) =>
        string.Create(CultureInfo.InvariantCulture, $"\"{claim.Value:D20}.{sequence:D10}\"");
}
