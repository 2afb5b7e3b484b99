using TimeMachine.Core.Node.Salvage;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>Does what the report of a repair asks for, apart from deciding the jobs in doubt.</summary>
internal sealed class Operator(TrialNode node, Ledger ledger, Recipient recipient, Findings findings)
{
    private readonly Client _client = new(node, ledger, recipient);

    public void Follow(IReadOnlyList<SalvageResult> repaired, Reach reach)
    {
        // A repair must be safe before anybody has read its report.
        node.Run(1_000);
        foreach (var group in repaired)
        {
            if (group.Paused.Count + group.LostRoutes.Count > 0 && !reach.Gaps.ContainsKey(group.Group))
            {
                findings.Add("needless-pause", string.Join(", ", group.Paused.Concat(group.LostRoutes)));
            }

            if (group.Group.IsSystem)
            {
                _client.PutRoutes(group.LostRoutes);
                _client.ResumeRoutes([.. group.Paused, .. group.LostRoutes]);
            }
            else
            {
                ResumeSchedules(group.Paused);
            }
        }
    }

    public void Fill(Backup backup) => ResumeSchedules(backup.Fill(node, ledger));

    /// <summary>A schedule that was deleted stays paused.</summary>
    private void ResumeSchedules(IReadOnlyList<string> paused)
    {
        foreach (var schedule in ledger.Schedules.Where(one => paused.Contains(TrialJob.KeyOf(one.Id).ToString())))
        {
            _client.ResumeSchedule(schedule);
        }
    }
}
