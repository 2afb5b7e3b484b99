using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <content>Finds the rows that must be fetched before an entry is applied.</content>
public sealed partial class JobStateMachine
{
    internal RowProbe Probe => Jobs.Probe;

    /// <summary>Returns the loads of the rows that <see cref="Load"/> reads. The claimed jobs are known only after a
    /// first round.</summary>
    internal static Action[] ProbeState(IRowStore store)
    {
        var scratch = new JobStateMachine(store, new JobOptions());
        scratch.Probe.Begin();
        scratch.Probe.Has(JobIndex.StateKey);
        scratch.Probe.Has(LaneTable.TotalsKey);
        scratch.Probe.Has(FinishedJobs.StateKey);
        scratch.Probe.Has(WaitTable.StateKey);
        scratch.Probe.Has(LossTable.StateKey);
        scratch.Probe.Has(DoubtCount.StateKey);
        if (scratch.Probe.TryPeek(RowKeys.Meta, out var meta) && !meta.IsEmpty)
        {
            var reader = new ByteReader(meta.Span);
            scratch.ReadMetaBeforeClaims(ref reader);
            scratch.Jobs.ProbeClaims(ref reader);
        }

        return scratch.Probe.End();
    }

    /// <summary>Probes the rows of an entry's commands.</summary>
    /// <returns>The commands, which are valid as long as the payload; null if none were decoded.</returns>
    internal IReadOnlyList<JobCommand>? ProbeEntry(in Entry entry)
    {
        if (entry.Kind != EntryKind.Commands || entry.Payload.Span is [OldEntry.Mark, ..])
        {
            return null;
        }

        var commands = Decode(entry.Payload);
        for (var position = 0; position < commands.Count; position++)
        {
            _vnode.Probe.Visit(commands[position]);
        }

        return commands;
    }

    /// <summary>Does the upkeep of derived rows that an entry would otherwise do, as far as the probe allows.</summary>
    internal void TidyEarly()
    {
        Schedules.TidyEarly();
        Jobs.Index.Counters.Expire(Jobs.Floors, ExpiredRowsPerEntry);
        if (Jobs.Index.Counters.IsNearlyFull)
        {
            Jobs.Index.Counters.TryFlush();
        }

        Jobs.Finished.ProbeEntry();
    }
}
