using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>The steps of clients and leaders with lanes and debounced jobs.</summary>
internal static class FlowSteps
{
    public static UpsertJob EntryOf(this AVnode vnode, string id, long delayMs = 0, int places = 1, long gapMs = 0)
    {
        var put = vnode.UpsertOf(id, delayMs, vnode.Get(id)?.Version);
        return put with { Content = put.Content with { Lane = new LaneTerms(places, gapMs) } };
    }

    public static void Enter(this AVnode vnode, string id, long delayMs = 0, int places = 1, long gapMs = 0) =>
        Assert.Equal(ErrorCode.None, vnode.Apply(vnode.EntryOf(id, delayMs, places, gapMs)).Code);

    public static void Run(this AVnode vnode, string id, OutcomeKind outcome = OutcomeKind.Complete) =>
        Assert.Equal(ErrorCode.None, vnode.Resolve(id, vnode.Claim(id), outcome).Code);

    public static List<AdvanceLane> PlanLanes(this AVnode vnode) =>
        LanePlanner.Plan(vnode.Machine.VNode, vnode.Now, out _);

    public static void AdvanceLanes(this AVnode vnode)
    {
        var hasMore = true;
        while (hasMore)
        {
            var commands = LanePlanner.Plan(vnode.Machine.VNode, vnode.Now, out hasMore);
            commands.ForEach(command => vnode.Apply(command));
            hasMore |= commands.Count > 0;
        }
    }

    public static DebounceJob DebounceOf(this AVnode vnode, string meta, long delayMs = 0, long? waitMaxMs = null)
    {
        var command = (DebounceJob)vnode.AskOf(JobCommandKind.Debounce, "a", delayMs);
        var content = command.Content with { Meta = System.Text.Encoding.UTF8.GetBytes(meta) };
        return command with { Content = content, WaitMaxMs = waitMaxMs };
    }

    public static JobAnswer Debounce(this AVnode vnode, string meta, long delayMs = 0, long? waitMaxMs = null)
    {
        var answer = vnode.Apply(vnode.DebounceOf(meta, delayMs, waitMaxMs));
        Assert.Equal(ErrorCode.None, answer.Code);
        return answer;
    }

    public static string MetaOf(this AVnode vnode, string id) =>
        System.Text.Encoding.UTF8.GetString(vnode.Get(id)!.Content.Meta.Span);
}
