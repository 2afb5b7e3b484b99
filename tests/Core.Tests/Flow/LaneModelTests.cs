using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>Random histories of one lane, in which the leader's refills are late, lost or repeated.</summary>
public sealed class LaneModelTests
{
    private readonly AVnode _vnode = new();
    private readonly List<string> _ids = [];
    private readonly HashSet<string> _begun = [];
    private readonly Dictionary<string, CommandNumber> _claims = [];
    private readonly List<AdvanceLane> _refills = [];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 24)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Jobs_begin_in_order_and_within_the_limit_and_all_of_them_run(int seed)
    {
        var random = new Random(seed);
        var places = seed % 3 == 0 ? 3 : 1;

        for (var step = 0; step < 400; step++)
        {
            Step(random, places);
            CheckHolders(places);
        }

        _claims.Keys.ToList().ForEach(id => End(id, OutcomeKind.Complete));
        for (_vnode.AdvanceLanes(); _vnode.Due() is [var id, ..]; _vnode.AdvanceLanes())
        {
            Begin(id);
            End(id, OutcomeKind.Complete);
            CheckHolders(places);
        }

        Assert.Empty(Unfinished());
        Assert.Equal(UInt128.Zero, _vnode.Machine.VNode.Jobs.Lanes.Hash);
    }

    private void Step(Random random, int places)
    {
        var any = _ids.Count == 0 ? "{k}none" : _ids[random.Next(_ids.Count)];
        switch (random.Next(100))
        {
            case < 30:
                _ids.Add($"{{k}}{_ids.Count}");
                _vnode.Enter(_ids[^1], delayMs: -random.Next(30), places);
                break;
            case < 36:
                _vnode.Ask(JobCommandKind.Cancel, any);
                break;
            case < 42:
                var move = _vnode.AskOf(JobCommandKind.Move, any, delayMs: -random.Next(30));
                _begun.ExceptWith(_vnode.Apply(move with { IfMatch = _vnode.Get(any)?.Version }).IsOk ? [any] : []);
                break;
            case < 44:
                _begun.ExceptWith(_vnode.Ask(JobCommandKind.Redrive, any).IsOk ? [any] : []);
                break;
            case < 60 when _vnode.Due() is { Count: > 0 } due:
                Begin(due[random.Next(due.Count)]);
                break;
            case < 80 when _claims.Count > 0:
                OutcomeKind[] outcomes = [OutcomeKind.Retry, OutcomeKind.Release, OutcomeKind.Dead];
                End(_claims.Keys.Min()!, random.Next(2) == 0 ? OutcomeKind.Complete : outcomes[random.Next(3)]);
                break;
            case < 88:
                _refills.AddRange(_vnode.PlanLanes());
                break;
            case < 98 when _refills.Count > 0:
                _vnode.Apply(_refills[^random.Next(1, 1 + Math.Min(3, _refills.Count))]);
                break;
            default:
                _vnode.Restart();
                break;
        }
    }

    private void Begin(string id)
    {
        var claim = _vnode.ClaimOf(id);
        Assert.Equal(ErrorCode.None, _vnode.Apply(claim with { Time = claim.Due }).Code);
        _claims[id] = _vnode.Last;
    }

    private void End(string id, OutcomeKind outcome)
    {
        _claims.Remove(id, out var claim);
        _vnode.Resolve(id, claim, outcome);
        _begun.UnionWith(outcome == OutcomeKind.Release ? [] : [id]);
    }

    private void CheckHolders(int places)
    {
        var jobs = Unfinished();
        var holders = jobs.FindAll(static job => !job.IsParked);
        Assert.InRange(holders.Count, 0, places);
        Assert.DoesNotContain(jobs, job => job.IsParked && _begun.Contains(job.Key.Id));
        if (places == 1 && holders is [{ State: not JobState.Claimed } holder] && !_begun.Contains(holder.Key.Id))
        {
            Assert.Same(jobs.MinBy(static job => (job.TriggerTime.Value, job.Version.Value)), holder);
        }
    }

    private List<JobView> Unfinished() =>
        _ids.ConvertAll(id => _vnode.Get(id)!).FindAll(static job => job.State <= JobState.Retrying);
}
