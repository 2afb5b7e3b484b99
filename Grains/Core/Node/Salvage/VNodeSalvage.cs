using System.Linq;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>Builds a vnode's new state from the readable parts of its store and its log.</summary>
/// <remarks>See docs/adr/0071-an-offline-repair.md.</remarks>
internal sealed class VNodeSalvage(SalvagedRows rows, SalvagedLog log, JobOptions options, UnixMs now)
{
    private CommandNumber _afterCheckpoint;

    /// <summary>Writes the state into an empty store, and adds the losses to the result.</summary>
    public JobStateMachine Run(IRowStore store, SalvageResult result)
    {
        var hasAllRows = !rows.Gaps.Any();
        if (hasAllRows)
        {
            RowPages.Copy(rows, store);
        }

        var vnode = new RepairedVNode(JobStateMachine.Load(store, options), now);
        result.IsExact = hasAllRows && log.FindLastLost(vnode.State.Applied) is null;
        if (result.IsExact)
        {
            log.Replay(vnode.Machine);
        }
        else
        {
            var hasTrueNumbers = hasAllRows || Rebuild(vnode, result);
            var replay = new VNodeReplay(vnode, new SalvagedJobs(rows), hasTrueNumbers);
            replay.Run(log);
            Finish(vnode, replay.AfterLostEntries, result);
        }

        result.KeptCount = vnode.Machine.LiveCount;
        result.DoubtCount = RowPages.Read(store, RowSpace.Jobs).LongCount(IsInDoubt);
        return vnode.Machine;
    }

    private static bool IsInDoubt(StoredRow row) =>
        !JobPlace.TryRead(row.Value.Span, out _) && Doubts.IsInDoubt(JobTable.Decode(row.Value));

    private static string NameOf(JobKey key) => $"{key.Database}/{key.Collection}/{key.Id}";

    /// <returns>Whether the vnode has its true command numbers.</returns>
    private bool Rebuild(RepairedVNode vnode, SalvageResult result)
    {
        var (saved, claims) = JobStateMachine.ReadMetaAlone(rows, options);
        var checkpoint = CheckpointEstimate.Of(rows, saved, log, now);
        var rebuild = new VNodeRebuild(rows, vnode, now);
        rebuild.Run(saved, claims, checkpoint);
        _afterCheckpoint = CommandNumber.At(vnode.Machine.Numbered + 1, 0);

        result.MayHaveLostFinished = rows.HasGapIn(RowSpace.Jobs);
        result.MayHaveLostDefinitions = rows.HasGapIn(RowSpace.Schedules);
        var doubts = new DoubtCount(rows);
        doubts.Load();
        var areDoubtsCounted = rows.IsCertain(DoubtCount.StateKey);
        if (rows.IsCertain(RowKeys.Meta) && areDoubtsCounted)
        {
            var missingCount = saved.Jobs.LiveCount + doubts.Value - rebuild.CertainCount;
            result.UnnamedLostCountMax = rows.HasGapIn(RowSpace.Jobs) ? missingCount : 0;
        }
        else if (MayHaveLostWholeJobs(mayHaveDoubts: doubts.Value > 0 || !areDoubtsCounted))
        {
            result.UnnamedLostCountMax = null;
        }

        return checkpoint.HasTrueNumbers;
    }

    /// <summary>A job has two rows, unless it waits in a lane or is in doubt.</summary>
    private bool MayHaveLostWholeJobs(bool mayHaveDoubts)
    {
        var mayHaveLanes = rows.HasGapIn(RowSpace.Lanes) || RowPages.Read(rows, RowSpace.Lanes).Any();
        var hasGapInDueOrder = rows.HasGapIn(RowSpace.Due) || rows.HasGapIn(RowSpace.Backlog);
        return rows.HasGapIn(RowSpace.Jobs) && (hasGapInDueOrder || mayHaveLanes || mayHaveDoubts);
    }

    private void Finish(RepairedVNode vnode, CommandNumber afterLostEntries, SalvageResult result)
    {
        var state = vnode.State;
        var hasLostEntries = afterLostEntries != CommandNumber.None;
        vnode.Change(now, () => PauseUncertainSchedules(state, afterLostEntries, result));

        // The entries have raised the floor for the jobs as they were then. A job may now wait below it.
        state.DueFloor = default;

        // Clients hold versions that are now lost, and no later job may get one of them.
        var numbersFrom = vnode.Machine.Numbered + MajorityRecovery.NumbersApart;
        if (hasLostEntries)
        {
            state.Apply(new RestartVNode { Time = now, NumbersFrom = numbersFrom }, position: 0);
        }
        else if (!rows.IsCertain(RowKeys.Meta))
        {
            state.RaiseNumbers(numbersFrom);
        }

        var lost = vnode.Lost.Where(key => state.Jobs.Find(key) is null).Order().ToList();
        lost.ForEach(key => result.AddLostJob(NameOf(key)));
        result.MayHaveLostDefinitions |= hasLostEntries;
        result.UnnamedLostCountMax += vnode.UnlistedLostCount;
        if (result.MayHaveLostDefinitions)
        {
            // Lost entries and lost schedules may have created any number of jobs.
            result.UnnamedLostCountMax = null;
        }

        var ofJobs = lost.Select(static key => KeyRange.Of(RowSpace.Jobs, key));
        var isUnbounded = hasLostEntries || vnode.UnlistedLostCount > 0;
        state.Losses.Record(now, isUnbounded ? [KeyRange.All] : rows.Gaps.Concat(ofJobs));
    }

    /// <summary>A lost row or entry may have paused or deleted a schedule. A later step shows that it has not.
    /// </summary>
    private void PauseUncertainSchedules(ApplyContext state, CommandNumber afterLostEntries, SalvageResult result)
    {
        foreach (var stored in RowPages.Read(state.Store, RowSpace.Schedules))
        {
            var key = RowKeys.JobOf(stored.Key.Span[1..]);
            var row = ScheduleTable.Decode(stored.Value);
            var isOutdated = row.Step < _afterCheckpoint && !rows.IsCertain(stored.Key.Span);
            if (row.State == ScheduleState.Active && (isOutdated || row.Step < afterLostEntries))
            {
                // As after a restore, the times until now are skipped, because they may have had their jobs.
                var paused = row.WithMoved(isMoved: false) with
                {
                    State = ScheduleState.Paused,
                    IsWaiting = false,
                    Watch = row.Watch.Ended(),
                    RestoredAt = now,
                };
                state.Schedules.Put(key, row, paused.Replanned(state));
                result.AddPaused(NameOf(key));
            }
        }
    }
}
