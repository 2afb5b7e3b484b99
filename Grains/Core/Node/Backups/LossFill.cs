using System.Linq;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <summary>Selects the parts of a backup that can fill losses. They come back as in any cluster that is in use; see
/// <see cref="NewerDecisions"/>.</summary>
/// <remarks>Each vnode checks the rows itself. Reading its losses first only keeps other rows out of its log.
/// </remarks>
/// <param name="restore">The cluster, and the database to restore.</param>
/// <param name="begunAt">When the backup began.</param>
public sealed class LossFill(JobRestore restore, UnixMs begunAt)
{
    private readonly Dictionary<VNodeId, LossList> _losses = [];

    public FillSource Source => new(begunAt, restore.Database ?? "");

    public NewerDecisions Decisions => restore.Decisions;

    /// <summary>The state of each vnode whose losses are known.</summary>
    public IEnumerable<(VNodeId VNode, LossState State)> States =>
        _losses.Select(known => (known.Key, known.Value.StateFor(Source))).OrderBy(static known => known.Key.Value);

    /// <summary>Returns the reads of the losses of all vnodes.</summary>
    public List<GetLosses> Reads() => restore.KeysOfVNodes().ConvertAll(static key => new GetLosses { Key = key });

    /// <summary>Returns the reads of the losses of the vnodes to which the rows of a page belong.</summary>
    public List<GetLosses> ReadsFor(BackupPage page)
    {
        var keys = page.Jobs.Select(static job => job.Key)
            .Concat(page.Schedules.Select(static schedule => schedule.Key))
            .Concat(page.FixedLanes.Select(static lane => lane.Key));
        var wanted = keys.Where(key => restore.Wants(key.Database));
        return [.. wanted.DistinctBy(restore.VNodeOf).Select(static key => new GetLosses { Key = key })];
    }

    public void OnRead(GetLosses read, LossList losses) => _losses[restore.VNodeOf(read.Key)] = losses;

    /// <summary>Returns the requests for the limits of a page's lanes. They must precede its jobs.</summary>
    public List<FillVNode> RequestsForLanes(BackupPage page) =>
    [
        .. page.FixedLanes.Where(lane => MayFill(RowSpace.Lanes, lane.Key))
            .Select(lane => RequestOf(lane.Key, new FillLoss { Part = FillPart.Lane, Limits = lane.Terms })),
    ];

    public List<FillVNode> RequestsForJobs(BackupPage page)
    {
        var lost = page with { Jobs = [.. page.Jobs.Where(job => MayFill(RowSpace.Jobs, job.Key))] };
        return restore.RequestsFor(lost)
            .ConvertAll(block => RequestOf(block.Key, new FillLoss { Part = FillPart.Jobs, Rows = block.Block }));
    }

    /// <summary>Returns the schedules of a page that may have been lost, as the backup has them.</summary>
    public List<ScheduleView> SchedulesOf(BackupPage page) =>
        restore.SchedulesOf(page).FindAll(schedule => MayFill(RowSpace.Schedules, schedule.Key));

    /// <summary>Returns one request for each of <see cref="SchedulesOf"/>.</summary>
    public List<FillVNode> RequestsForSchedules(BackupPage page) => SchedulesOf(page).ConvertAll(saved => RequestOf(
        saved.Key,
        new FillLoss { Part = FillPart.Schedule, Rows = restore.RowOf(saved), NumbersFrom = restore.NumbersFrom }));

    /// <summary>Returns the commands for a page's routes and databases. No API key is filled, because the loss may
    /// include its revocation.</summary>
    public List<FillCatalog> CommandsFor(BackupPage page, FeatureLevel level) =>
    [
        .. page.Routes.Where(route => restore.Wants(route.Key.Database))
            .Select(route => new FillCatalog { Source = Source, Route = Decisions.RouteOf(route, level) }),
        .. page.Databases.Where(database => restore.Wants(database.Name))
            .Select(database => new FillCatalog { Source = Source, Database = database }),
    ];

    /// <summary>Returns the requests that close the open losses to this backup.</summary>
    public List<FillVNode> RequestsForEnd() =>
        restore.KeysOfVNodes().ConvertAll(key => RequestOf(key, new FillLoss { Part = FillPart.End }));

    private bool MayFill(byte space, JobKey key) =>
        restore.Wants(key.Database) && _losses[restore.VNodeOf(key)].MayFill(Source, space, key);

    private FillVNode RequestOf(JobKey key, FillLoss part) =>
        new() { Key = key, Command = part with { Source = Source } };
}
