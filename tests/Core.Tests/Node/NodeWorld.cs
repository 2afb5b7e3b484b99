using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Node;

/// <summary>
/// Three nodes with the system group on all and two vnodes, each of a single voter: the first on node 1, the second on
/// node 2. Messages arrive a millisecond later, unless the test holds or drops them.
/// </summary>
internal sealed class NodeWorld
{
    public static readonly RouteKey Mail = RouteKey.Of("shop", "mail");
    private readonly List<(NodeId From, NodeId To, bool IsBatch, byte[] Bytes)> _onTheWay = [];
    private ulong _token;

    public NodeWorld(
        TriggerOptions? trigger = null,
        EngineOptions? engine = null,
        int segmentBytes = 64 * 1024,
        IWorkerProcesses? processes = null,
        int expectedNodes = 1)
    {
        var options = Options with
        {
            Trigger = trigger ?? Options.Trigger,
            Engine = engine ?? Options.Engine,
            WorkerProcesses = processes,
            System = Options.System with { ExpectedNodes = expectedNodes },
        };
        Nodes = [.. Enumerable.Range(1, 3).Select(node => new TestNode(node, options, segmentBytes))];
        var system = new Configuration(Enumerable.Range(1, 3).Select(node => VoterOn(node)));
        foreach (var node in Nodes)
        {
            node.Create(GroupId.System, node.Id.Value, system);
        }

        for (var node = 1; node <= 2; node++)
        {
            Nodes[node - 1].Create(VNode(node - 1), node, OnlyOn(node, node));
        }

        RunUntil(() => Leader is not null && Nodes[0].Leads(VNode(0)) && Nodes[1].Leads(VNode(1)));
        foreach (var node in Nodes)
        {
            Leader!.Core.Call(++_token, GroupId.System, new SystemCall(Admission(node.Id)), Now, Leader.Output);
        }

        RunUntil(() => Nodes.TrueForAll(node => node.Core.Gate.IsConfirmed(Now)));
    }

    /// <summary>How many deleted routes a vnode remembers one by one, and how many routes have jobs in it.</summary>
    public const int FencesMax = 6;

    public static NodeOptions Options { get; } = new()
    {
        Engine = new EngineOptions(),
        VNodeCount = 2,
        Jobs = new JobOptions { RoutesMax = FencesMax },
    };

    public List<TestNode> Nodes { get; }

    public MonoMs Now { get; private set; } = new(1);

    /// <summary>Whether a message from one node to another is lost: Raft's batches, or what else nodes say.</summary>
    public Func<(NodeId From, NodeId To, bool IsBatch), bool> IsLost { get; set; } = _ => false;

    /// <summary>Whether a node runs in the present millisecond.</summary>
    public Func<TestNode, bool> IsAwake { get; set; } = _ => true;

    public TestNode? Leader => Nodes.Find(node => node.Leads(GroupId.System));

    public static GroupId VNode(int number) => GroupId.Of(new VNodeId(number));

    /// <summary>A group of one voter.</summary>
    public static Configuration OnlyOn(int node, int replica) =>
        new([new Member(new ReplicaId((ulong)replica), new NodeId(node), MemberKind.Voter)]);

    /// <summary>Creates a vnode with a voter on each node, and returns its first leader.</summary>
    public TestNode AddReplicated(int vnode)
    {
        var voters = new Configuration(Nodes.Select(node => VoterOn(node.Id.Value)));
        Nodes.ForEach(node => node.Create(VNode(vnode), node.Id.Value, voters));
        RunUntil(() => Nodes.Exists(node => node.Leads(VNode(vnode))));
        return Nodes.Single(node => node.Leads(VNode(vnode)));
    }

    public static Route ARoute() => new() { Key = Mail, WebhookUrl = "https://mail.example/hook" };

    public static PutRoute Put(ulong request, RouteKey? route = null) => new()
    {
        Route = ARoute() with { Key = route ?? Mail },
        RequestId = new RequestId(request),
    };

    public static MarkRouteDeleting Delete(ulong request, bool isForced = false) => new()
    {
        Key = Mail,
        IsForced = isForced,
        RequestId = new RequestId(request),
    };

    public ulong Ask(TestNode node, SystemCommand command)
    {
        node.Core.Call(++_token, GroupId.System, new SystemCall(command), Now, node.Output);
        return _token;
    }

    /// <summary>Asks a node to create a job; without another delay it is due in an hour.</summary>
    public ulong Create(TestNode node, int vnode, string id, long delayMs = 3_600_000, JobTags tags = default)
    {
        var request = new JobRequest
        {
            Kind = JobRequestKind.Create,
            Key = JobKey.Of("shop", "carts", id),
            RequestId = new RequestId(++_token),
            DelayMs = delayMs,
            Content = new JobContent { Route = Mail, Tags = tags },
        };
        node.Core.Call(_token, VNode(vnode), request, Now, node.Output);
        return _token;
    }

    public ulong Redrive(TestNode node, int vnode, string id) => Act(JobRequestKind.Redrive, node, vnode, id);

    public ulong RunNow(TestNode node, int vnode, string id) => Act(JobRequestKind.RunNow, node, vnode, id);

    public ulong Cancel(TestNode node, int vnode, string id) => Act(JobRequestKind.Cancel, node, vnode, id);

    private ulong Act(JobRequestKind kind, TestNode node, int vnode, string id)
    {
        var request = new JobRequest
        {
            Kind = kind,
            Key = JobKey.Of("shop", "carts", id),
            RequestId = new RequestId(++_token),
        };
        node.Core.Call(_token, VNode(vnode), request, Now, node.Output);
        return _token;
    }

    public ulong Get(TestNode node, int vnode, string id)
    {
        var request = new GetJob { Key = JobKey.Of("shop", "carts", id) };
        node.Core.Call(++_token, VNode(vnode), request, Now, node.Output);
        return _token;
    }

    /// <summary>Runs until a call is answered, and returns its answer.</summary>
    public JobAnswer Answer(ulong token)
    {
        RunUntil(() => IsAnswered(token));
        return Nodes.SelectMany(node => node.Answers).Single(answer => answer.Token == token).Answer;
    }

    public bool IsAnswered(ulong token) => Nodes.Exists(node => node.Answers.Exists(answer => answer.Token == token));

    public void RunUntil(Func<bool> isOver)
    {
        var end = Now + 20_000;
        while (!isOver())
        {
            Assert.True(Now < end, "not within 20 seconds");
            Run(1);
        }
    }

    public void Run(int milliseconds)
    {
        for (var end = Now + milliseconds; Now < end; Now += 1)
        {
            Deliver();
            foreach (var node in Nodes.Where(IsAwake))
            {
                Turn(node);
            }
        }
    }

    /// <summary>Lets time pass in which no node runs.</summary>
    public void Freeze(long milliseconds) => Now += milliseconds;

    private void Turn(TestNode node)
    {
        do
        {
            foreach (var (to, isBatch, bytes) in node.Turn(Now))
            {
                _onTheWay.Add((node.Id, to, isBatch, bytes));
            }
        }
        while (node.Core.HasWork(Now));
    }

    private void Deliver()
    {
        var arrived = _onTheWay.ToList();
        _onTheWay.Clear();
        foreach (var (from, to, isBatch, bytes) in arrived.Where(message =>
            !IsLost((message.From, message.To, message.IsBatch))))
        {
            var node = Nodes[to.Value - 1];
            var error = isBatch
                ? node.Core.Engine.Receive(bytes, Now)
                : node.Core.Receive(bytes, Now, node.Output);
            Assert.Equal(ErrorCode.None, error);
        }
    }

    private static Member VoterOn(int node) =>
        new(new ReplicaId((ulong)node), new NodeId(node), MemberKind.Voter);

    public static AdmitNode Admission(NodeId node) => new()
    {
        Name = $"n{node}",
        Node = node,
        Incarnation = (ulong)node.Value,
    };
}
