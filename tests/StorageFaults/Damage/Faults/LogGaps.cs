namespace TimeMachine.StorageFaults.Damage;

/// <summary>Finds the entries that a fault of the log has destroyed, or may have destroyed as far as the remaining
/// bytes show.</summary>
internal sealed class LogGaps(Fault fault, LogMap log, bool isRunning)
{
    private readonly HashSet<LogRecord> _lost = [.. log.Batches.SelectMany(batch => LostIn(batch, fault))];

    /// <summary>A running node goes on writing to a file that has lost its name.</summary>
    private bool IsEndLost =>
        (fault.IsMissing && isRunning) || (!fault.IsSilent && fault.Touches(log.Batches[^1].Bytes));

    public Dictionary<GroupId, Gap> Find(IReadOnlyDictionary<GroupId, long> checkpoints)
    {
        var gaps = new Dictionary<GroupId, Gap>();
        foreach (var group in TrialMachine.Groups)
        {
            var needed = log.Records.FindAll(
                record => record.Group == group && record.IsEntry && record.Index > checkpoints[group]);
            var lost = needed.FindAll(_lost.Contains).ConvertAll(static entry => entry.Index);
            if (IsEndLost || !IsEndKnown(group))
            {
                var next = needed.Select(static entry => entry.Index).Append(checkpoints[group]).Max() + 1;
                gaps[group] = new Gap(lost.Append(next).Min(), Gap.OpenEnd);
            }
            else if (lost.Count > 0)
            {
                gaps[group] = new Gap(lost.Min(), lost.Max());
            }
        }

        return gaps;
    }

    /// <summary>A batch is the log's unit. If it has lost its own header and that of a record, all of it counts.
    /// </summary>
    private static List<LogRecord> LostIn(LogBatchMap batch, Fault fault) =>
        IsUnframed(batch, fault) ? batch.Records : batch.Records.FindAll(record => fault.Touches(record.Bytes));

    /// <summary>Returns whether a batch no longer shows the groups of its records. That is also true of an idle marker
    /// without its header.</summary>
    private static bool IsUnframed(LogBatchMap batch, Fault fault)
    {
        var isHeaderLost = fault.Touches(batch.Header);
        var isDirectoryLost = fault.Touches(batch.Directory);
        return (isHeaderLost && isDirectoryLost)
            || ((isHeaderLost || isDirectoryLost) && batch.Records.Exists(record => fault.Touches(record.Header)));
    }

    /// <summary>Returns whether the intact records prove which entry is a group's last one.</summary>
    private bool IsEndKnown(GroupId group)
    {
        var suspects = log.Batches.FindAll(batch => IsUnframed(batch, fault)
            || batch.Records.Exists(record => record.Group == group && fault.Touches(record.Header)));
        if (suspects.Count == 0)
        {
            return true;
        }

        // A group's records are numbered, so a record of any kind shows that none is missing before it.
        var isNoneMissing = !_lost.Any(record => record.Group == group);
        return log.Batches.Where(batch => batch.Number > suspects[^1].Number)
            .SelectMany(static batch => batch.Records)
            .Where(record => record.Group == group && !_lost.Contains(record))
            .Any(record => isNoneMissing || record is { IsEntry: true, IsCopy: false });
    }
}
