using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A pull route whose jobs may not fail once, and a vnode on all three nodes.</summary>
internal sealed class PullWorld
{
    public const int VNode = 2;
    public static readonly GroupId Group = NodeWorld.VNode(VNode);
    private ulong _token = 1_000_000;

    public PullWorld(
        DeliveryMode mode = DeliveryMode.AtLeastOnce,
        int leaseMs = 600_000,
        TriggerOptions? limits = null,
        int concurrency = 0,
        int timeoutMs = 600_000,
        IWorkerProcesses? processes = null)
    {
        World = new NodeWorld(limits, processes: processes);
        First = World.AddReplicated(VNode);
        Front = World.Nodes.First(node => node != First);
        Third = World.Nodes.Last(node => node != First);
        World.RunUntil(() => World.Nodes.TrueForAll(static node => node.Core.Engine.Level == FeatureLevel.Newest));
        var route = NodeWorld.ARoute() with
        {
            WebhookUrl = "",
            Mode = mode,
            LeaseMs = leaseMs,
            TimeoutMs = timeoutMs,
            AttemptsMax = 1,
            Concurrency = concurrency,
        };
        Assert.True(World.Answer(World.Ask(World.Leader!, NodeWorld.Put(1) with { Route = route })).IsOk);
        World.Run(1_500);
    }

    public NodeWorld World { get; }

    /// <summary>The vnode's first leader.</summary>
    public TestNode First { get; }

    public TestNode Front { get; }

    public TestNode Third { get; }

    public TestNode Leader => World.Nodes.Where(node => node.Leads(Group))
        .MaxBy(node => node.Core.Engine.Find(Group)!.Term.Value)!;

    public void CreateDue(string id = "1") => Assert.True(World.Answer(World.Create(Leader, VNode, id, 0)).IsOk);

    public JobState State() => World.Answer(World.Get(Leader, VNode, "1")).State;

    public ulong BeginPull(TestNode node, bool sendsReceipts = false, int waitMs = 2_000, int jobsMax = 100)
    {
        var poll = new PollRequest(NodeWorld.Mail, jobsMax, waitMs) { SendsReceipts = sendsReceipts };
        node.Core.Pull(++_token, poll, World.Now, node.Output);
        return _token;
    }

    public IReadOnlyList<PulledJob> Pull(TestNode node, bool sendsReceipts = false, int waitMs = 2_000) =>
        Assert.IsType<PulledJobs>(World.Answer(BeginPull(node, sendsReceipts, waitMs)).Body).Jobs;

    public PulledJob PullOne(TestNode node) =>
        Assert.Single(Assert.IsType<PulledJobs>(World.Answer(BeginPull(node, jobsMax: 1)).Body).Jobs);

    public void ChangeRoute(ulong number, Func<Route, Route> change)
    {
        Assert.True(Leader.Core.Routes.TryGet(NodeWorld.Mail, out var route));
        Assert.True(World.Answer(World.Ask(World.Leader!, NodeWorld.Put(number) with { Route = change(route) })).IsOk);
        World.Run(200);
    }

    public JobAnswer Fail(PulledJob job, int? delayMs = null) =>
        Call(new EndLease { Key = job.Key, Lease = job.Lease, Result = WorkResult.Retry, DelayMs = delayMs });

    public JobAnswer Decline(PulledJob job) =>
        Call(new EndLease { Key = job.Key, Lease = job.Lease, Result = WorkResult.Decline });

    public AttemptRecord? LastAttempt() =>
        Assert.IsType<JobView>(World.Answer(World.Get(Leader, VNode, "1")).Body).LastAttempt;

    public JobAnswer Extend(PulledJob job, WorkNote? note = null) =>
        Call(new ExtendLease { Key = job.Key, Lease = job.Lease, Note = note });

    public JobAnswer Finish(PulledJob job) =>
        Call(new EndLease { Key = job.Key, Lease = job.Lease, Result = WorkResult.Done });

    public JobAnswer Redrive(PulledJob job) =>
        Call(new JobRequest { Kind = JobRequestKind.Redrive, Key = job.Key, RequestId = new RequestId(_token) });

    public void Isolate(TestNode node) => World.IsLost = message => message.From == node.Id || message.To == node.Id;

    private JobAnswer Call(GroupCall call)
    {
        Leader.Core.Call(++_token, Group, call, World.Now, Leader.Output);
        return World.Answer(_token);
    }
}
