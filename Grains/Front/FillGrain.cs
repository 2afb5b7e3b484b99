using Orleans.Concurrency;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Fills losses from the pages of a backup. Uses <paramref name="time"/> only while the cluster's clock is
/// unknown.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class FillGrain(
    INode node, IVNodes vnodes, ISystemGroup systemGroup, TimeProvider time) : Grain, IFillGrain
{
    /// <summary>The simulator replaces it with a seeded source.</summary>
    public Func<RequestId> NewRequestId { get; init; } = RequestIds.Draw;

    public async Task<FillReply> FillAsync(FillSpec page)
    {
        if (RestoreRules.CheckFill(page) is { } invalid)
        {
            return new FillReply { Error = invalid };
        }

        if (vnodes.Count == 0 || await systemGroup.RoutesAsync() is not { } routes)
        {
            return new FillReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var restore = new JobRestore
        {
            Case = RestoreCase.InUse,
            Now = new UnixMs(node.ClusterTimeMs ?? time.GetUtcNow().ToUnixTimeMilliseconds()),
            Database = page.Database,
            Numbered = new LogIndex(page.Offset),
            VNodeCount = vnodes.Count,
            Routes = routes,
        };
        var fill = new LossFill(restore, new UnixMs(page.BegunAtMs));
        if (page.Data.IsEmpty)
        {
            return await DescribeAsync(fill, page.IsComplete);
        }

        var code = BackupPage.TryRead(page.Data, out var content);
        var error = content is null
            ? PageProblems.OfBytes(code)
            : PageProblems.OfDatabases(content) ?? await ReadLossesAsync(fill, fill.ReadsFor(content));
        return error is null ? await WriteAsync(fill, content!) : new FillReply { Error = error };
    }

    private static ErrorReply? FirstErrorOf(JobAnswer[] answers) =>
        answers.Where(static answer => !answer.IsOk).Select(static answer => Replies.ErrorOf(answer)).FirstOrDefault();

    private static GroupLoss LossOf(int? vnode, LossState state) => new(vnode, state switch
    {
        LossState.Earlier => "earlier",
        LossState.Filled => "filled",
        LossState.Open => "open",
        _ => throw new InvariantViolationException($"A loss has no state: {state}."),
    });

    private async Task<FillReply> DescribeAsync(LossFill fill, bool isComplete)
    {
        var error = await ReadLossesAsync(fill, fill.Reads());
        if (error is null && isComplete)
        {
            error = FirstErrorOf(await SendAsync(fill.RequestsForEnd()));
        }

        if (error is not null)
        {
            return new FillReply { Error = error };
        }

        var system = await AskAsync(new FillCatalog { Source = fill.Source, IsEnd = isComplete });
        if (!system.IsOk)
        {
            return new FillReply { Error = Replies.ErrorOf(system) };
        }

        var losses = fill.States.Select(static group => (VNode: (int?)group.VNode.Value, group.State))
            .Prepend((VNode: null, State: FillCatalog.StateOf(system)))
            .Where(static group => group.State != LossState.None);
        return new FillReply { Losses = losses.Select(static group => LossOf(group.VNode, group.State)).ToList() };
    }

    private async Task<ErrorReply?> ReadLossesAsync(LossFill fill, List<GetLosses> reads)
    {
        var answers = await vnodes.AskAllAsync(reads);
        foreach (var (read, answer) in reads.Zip(answers))
        {
            if (answer.BodyOf(read) is not { } losses)
            {
                return Replies.ErrorOf(answer);
            }

            fill.OnRead(read, losses);
        }

        return null;
    }

    private Task<FillReply> WriteAsync(LossFill fill, BackupPage page) => page.Kind switch
    {
        BackupKind.Jobs => WriteJobsAsync(fill.RequestsForLanes(page), fill.RequestsForJobs(page), page.HasLanes),
        BackupKind.Schedules => WriteSchedulesAsync(fill.SchedulesOf(page), fill.RequestsForSchedules(page)),
        _ => WriteCatalogAsync(fill, fill.CommandsFor(page, systemGroup.Level)),
    };

    private async Task<FillReply> WriteJobsAsync(List<FillVNode> lanes, List<FillVNode> blocks, bool inTurn)
    {
        if ((CheckRoom([.. lanes, .. blocks]) ?? FirstErrorOf(await SendAsync(lanes))) is { } error)
        {
            return new FillReply { Error = error };
        }

        var answers = await (inTurn ? vnodes.AskInTurnAsync(WithIds(blocks)) : SendAsync(blocks));
        return new FillReply
        {
            Error = FirstErrorOf(answers),
            FilledCount = answers.Sum(static answer => answer.RestoredCount),
            InDoubtCount = answers.Sum(static answer => (int)answer.UnfinishedCount),
        };
    }

    private async Task<FillReply> WriteSchedulesAsync(List<ScheduleView> saved, List<FillVNode> requests)
    {
        if (CheckRoom(requests) is { } error)
        {
            return new FillReply { Error = error };
        }

        var answers = await SendAsync(requests);
        var byIsNew = saved.Zip(answers).Where(static pair => KeptRecords.IsShown(pair.First.Key))
            .ToLookup(static pair => pair.Second.RestoredCount > 0, static pair => pair.First);
        var kept = new KeptRecords(vnodes, systemGroup, NewRequestId);
        return new FillReply
        {
            Error = FirstErrorOf(answers) ?? await kept.CompareAsync(byIsNew[false]),
            FilledCount = byIsNew[true].Count(),
            Paused = byIsNew[true].Where(static schedule => schedule.Row.State == ScheduleState.Active)
                .Select(static schedule => KeptRecords.NameOf(schedule.Key)).ToList(),
            PausedAgain = kept.PausedAgain,
        };
    }

    private async Task<FillReply> WriteCatalogAsync(LossFill fill, List<FillCatalog> commands)
    {
        var answers = await Task.WhenAll(commands.Select(AskAsync));
        var routes = commands.Zip(answers).Where(static pair => pair.First.Route is not null)
            .ToLookup(static pair => pair.Second.IsNew, static pair => pair.First.Route!);
        var kept = new KeptRecords(vnodes, systemGroup, NewRequestId);
        var hasLoss = routes[false].Any()
            && FillCatalog.StateOf(await AskAsync(new FillCatalog { Source = fill.Source })) == LossState.Open;
        return new FillReply
        {
            Error = FirstErrorOf(answers) ?? await kept.CompareAsync(hasLoss ? routes[false] : [], fill.Decisions),
            FilledCount = answers.Count(static answer => answer.IsNew),
            Paused = routes[true].Where(static route => !route.IsPaused)
                .Select(static route => KeptRecords.NameOf(route.Key)).ToList(),
            PausedAgain = kept.PausedAgain,
        };
    }

    private ErrorReply? CheckRoom(List<FillVNode> requests)
    {
        var bytes = requests.Sum(static request => (long)request.PayloadBytes);
        return requests is [var first, ..] && !vnodes.MayBegin(first.Key.Database, requests.Count, bytes, out var ms)
            ? Replies.Overloaded(ms)
            : null;
    }

    private Task<JobAnswer[]> SendAsync(List<FillVNode> requests) => vnodes.AskAllAsync(WithIds(requests));

    private List<FillVNode> WithIds(List<FillVNode> requests) =>
        requests.ConvertAll(request => request with { RequestId = NewRequestId() });

    private Task<JobAnswer> AskAsync(FillCatalog command) =>
        systemGroup.AskAsync(command with { RequestId = NewRequestId() });
}
