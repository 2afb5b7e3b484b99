using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Primitives;

namespace TimeMachine.Releases;

/// <summary>Bulk operations, restores, and the commands that a leader proposes in the background.</summary>
internal sealed class RandomUpkeep(Dice dice, LeadingVNode vnode)
{
    private readonly List<(JobKey Key, JobRow Row)> _backups = [];
    private UInt128 _operationCount;

    private List<OperationRow> Running => [.. vnode.State.Operations.All.Where(static row => row.NeedsSteps)];

    public JobCommand? StartOperation()
    {
        if (Running is [var running, ..])
        {
            return dice.OneIn(20) ? new PutOperation { Spec = running.Spec, IsStop = true } : null;
        }

        var action = dice.Pick(Enum.GetValues<BulkAction>());
        var states = action switch
        {
            BulkAction.Redrive => StateSet.Failed,
            BulkAction.Replay => StateSet.Of(JobState.Delivered),
            BulkAction.Delete => StateSet.All,
            _ => StateSet.Unfinished,
        };
        var spec = new OperationSpec
        {
            Id = ++_operationCount,
            Action = action,
            Filter = new JobFilter
            {
                Database = "shop",
                States = states,
                IdPrefix = dice.Pick("", "", "{a}", "{b}"),
                Tags = dice.OneIn(3) ? JobTags.Of([new("tag", "x")]) : default,
            },
            ByMs = action == BulkAction.Move ? dice.Pick(-3_000, 3_000) : 0,
            CreatedAt = vnode.Now,
        };
        return new PutOperation { Spec = spec, SeenStart = dice.OneIn(4) ? new CommandNumber(long.MaxValue) : null };
    }

    public JobCommand? StepOperation()
    {
        if (dice.PickFrom(Running) is not { } operation)
        {
            return null;
        }

        var planner = new OperationPlanner(vnode.State, operation);
        AdvanceOperation? step = null;
        while (step is null)
        {
            step = planner.Plan(operation, hasRoute: static _ => true);
        }

        return step with { RouteRevision = vnode.RouteRevision };
    }

    /// <summary>Takes a backup of one job, and restores an earlier one.</summary>
    public JobCommand? Restore()
    {
        if (vnode.PickJob(static _ => true) is var (saved, _))
        {
            _backups.Add((saved, JobRow.Decode(vnode.Machine.GetForBackup(saved)!.Row)!));
        }

        if (_backups.Count == 0)
        {
            return null;
        }

        // Under a new id, the job is missing, as it is in a new cluster.
        var (key, row) = dice.PickFrom(_backups);
        if (row.Content.Nominal == default && dice.OneIn(3))
        {
            key = JobKey.Of(key.Database, key.Collection, $"{key.Id}-{_backups.Count}");
        }

        // A restore can end an overdue job instead of sending it.
        if (row.IsUnfinished && dice.OneIn(6))
        {
            row = row with { State = JobState.Expired, Debounce = null };
        }

        var block = new RestoreBlock
        {
            NumbersFrom = vnode.Machine.Numbered + dice.Pick(0, 0, 100),
            ReplacesCancelled = !dice.OneIn(4),
            Jobs = [(key, row with { InBacklog = false })],
        };
        var restore = new RestoreJobs { Key = key, Block = block.Encode(), RouteRevision = vnode.RouteRevision };
        var source = new FillSource(vnode.Now - 60_000, Database: "");
        return dice.OneIn(8)
            ? new FillLoss { Key = key, Source = source, Part = FillPart.Jobs, Rows = restore.Block }
            : restore with { Terms = vnode.NextTerms() };
    }

    public JobCommand? StepLanesAndWaits()
    {
        var lanes = new LaneRewinder(vnode.State);
        var waits = new WaitRewinder(vnode.State);
        return dice.Below(3) switch
        {
            0 => dice.PickFrom(LanePlanner.Plan(vnode.State, vnode.Now, out _)),
            1 => lanes.IsNeeded(vnode.Now) ? lanes.Plan(vnode.Now) : null,
            _ => waits.IsNeeded(vnode.Now) ? waits.Plan(vnode.Now) ?? waits.Plan(vnode.Now) : null,
        };
    }

    public JobCommand? Other()
    {
        var machine = vnode.Machine;
        var lane = LaneRow.KeyOf(JobKey.Of("shop", "c", "{a}0"));
        var operations = vnode.State.Operations.All.Select(static row => row.Start);
        var command = dice.Pick<JobCommand>(
            new AdvanceDueFloor { Floor = FirstDue(), AsOf = machine.Applied },
            new AdvanceFinishedFloor { Floor = vnode.Now - 60_000, DeadFloor = vnode.Now - 120_000 },
            new AdvanceFinishedFloor { Floor = vnode.Now - 60_000, DeadFloor = vnode.Now - 120_000 },
            new FenceRoute { Route = LeadingVNode.RouteOf("b"), RouteRevision = vnode.RouteRevision },
            new BuildIndex(),
            new RestartVNode { NumbersFrom = machine.Numbered + 1_000 },
            new FixLane { Key = lane, Limits = dice.Pick(default, LaneTerms.Default, new LaneTerms(1, 3_000)) },
            new ForgetLeftovers { Operations = [.. operations.Take(1)] });
        if (command is FenceRoute)
        {
            vnode.RouteRevision = new CommandNumber(vnode.RouteRevision.Value + 1);
        }

        return command;
    }

    private UnixMs FirstDue()
    {
        var found = new List<DueJob>();
        vnode.Machine.ScanDue(default, vnode.Now, rowsMax: 100_000, found, out _);
        return found is [var first, ..] ? first.Due : vnode.Now;
    }
}
