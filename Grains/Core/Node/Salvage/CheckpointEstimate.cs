using System.Linq;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>The place in its log at which the rows of a damaged vnode were written.</summary>
/// <param name="Applied">The rows include this entry. They may include later ones that wrote no new version, and
/// applying those again does no harm.</param>
/// <param name="NumbersAhead">The difference between a log index and the index in its command numbers.</param>
/// <param name="HasTrueNumbers">False if that difference is lost. Commands then name versions that no row has.</param>
/// <param name="Time">No entry that the rows include is later.</param>
internal sealed record CheckpointEstimate(LogIndex Applied, long NumbersAhead, bool HasTrueNumbers, UnixMs Time)
{
    /// <param name="rows">The store's rows.</param>
    /// <param name="saved">The state in their meta row, which may be missing or outdated.</param>
    /// <param name="log">The log.</param>
    /// <param name="now">The time of the repair.</param>
    public static CheckpointEstimate Of(SalvagedRows rows, ApplyContext saved, SalvagedLog log, UnixMs now)
    {
        if (rows.IsCertain(RowKeys.Meta))
        {
            return new(saved.Applied, saved.NumbersAhead, HasTrueNumbers: true, saved.Clock.Last);
        }

        var lowest = new LogIndex(Math.Max(saved.Applied.Value, log.BaseIndex.Value));
        var numbersAhead = FindNumbersAhead(log) ?? saved.NumbersAhead;
        var highestNumber = HighestNumberIn(rows).Index.Value;
        if (highestNumber - numbersAhead > log.End.Value)
        {
            return new(lowest, highestNumber + 1 - lowest.Value, HasTrueNumbers: false, now);
        }

        // The checkpoint may be at any later entry, so only the end of the log bounds its time.
        var applied = new LogIndex(Math.Max(lowest.Value, highestNumber - numbersAhead));
        var last = log.Entries.Select(SalvagedLog.CommandsOf).LastOrDefault(static commands => commands.Count > 0);
        var hasEnd = log.LastIndex is not null && log.FindLastLost(applied) is null;
        return new(applied, numbersAhead, HasTrueNumbers: true, hasEnd && last is not null ? last[^1].Time : now);
    }

    private static CommandNumber HighestNumberIn(SalvagedRows rows)
    {
        var jobs = new SalvagedJobs(rows).All().Select(static job => job.Row).OfType<JobRow>();
        var schedules = RowPages.Read(rows, RowSpace.Schedules).Select(static row => ScheduleTable.Decode(row.Value));
        return jobs.SelectMany(static row => new[] { row.NewestVersion, row.LastClaim })
            .Concat(schedules.Select(static row => row.Step))
            .DefaultIfEmpty()
            .Max();
    }

    /// <summary>An outcome names the number of its claim, and the log shows the index of that claim.</summary>
    private static long? FindNumbersAhead(SalvagedLog log)
    {
        var claims = new Dictionary<(JobKey Key, int Position), LogIndex>();
        var previous = default(LogIndex);
        foreach (var entry in log.Entries)
        {
            if (entry.Index != previous + 1)
            {
                claims.Clear();
            }

            previous = entry.Index;
            foreach (var (position, command) in SalvagedLog.CommandsOf(entry).Index())
            {
                if (command is ClaimJob claim)
                {
                    claims[(claim.Key, position)] = entry.Index;
                }
                else if (command is RecordOutcome { Outcome: OutcomeKind.Complete } outcome
                    && claims.TryGetValue((outcome.Key, outcome.Claim.Position), out var claimed)
                    && outcome.Claim.Index >= claimed)
                {
                    return outcome.Claim.Index - claimed;
                }
            }
        }

        return null;
    }
}
