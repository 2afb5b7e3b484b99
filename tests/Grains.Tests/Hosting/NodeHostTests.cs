using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Routing;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Hosting;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Tests.Hosting;

/// <summary>A node on its own thread, called from others.</summary>
public sealed class NodeHostTests : IPeerLinks, IAttemptSender, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private static readonly JobKey Key = JobKey.Of("shop", "orders", "a");
    private readonly string _path = Directory.CreateTempSubdirectory("time-machine-host-").FullName;
    private readonly TaskCompletionSource<SendRequest> _sent = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly NodeHost _host;
    private ulong _request;
    private DatabaseTable? _databasesOfSender;

    public NodeHostTests()
    {
        var options = new NodeMachineOptions
        {
            Self = new NodeId(1),
            DataDirectory = Path.Combine(_path, "data"),
            LogDirectory = Path.Combine(_path, "raft"),
            Log = new()
            {
                SegmentBytes = 256 * 1024,
                SlotsMax = 16,
                ReserveBytes = 256 * 1024,
                BatchBytesMax = 128 * 1024,
            },
            Node = new NodeOptions { VNodeCount = 1, Engine = new EngineOptions { PayloadBytesMax = 64 * 1024 } },
            Forms = true,
            Seed = 1,
        };
        _host = new NodeHost(
            options,
            RealFileSystem.EndingTheProcess(),
            this,
            CreateSender,
            TimeProvider.System,
            error => _sent.TrySetException(error));
    }

    [Fact]
    public async Task A_job_is_created_sent_and_told_as_delivered()
    {
        await AdmitAsync();
        var route = RouteKey.Of("shop", "hook");
        await AskUntilOkAsync(() => CallSystemAsync(new PutRoute
        {
            RequestId = new RequestId(++_request),
            Route = new Route { Key = route, WebhookUrl = "http://recipient.test/" },
        }));
        var created = await AskUntilOkAsync(() => _host.CallAsync(new GroupId(1), new JobRequest
        {
            Kind = JobRequestKind.Create,
            Key = Key,
            RequestId = new RequestId(++_request),
            DelayMs = 10,
            Content = new JobContent { Route = route, Meta = "{}"u8.ToArray() },
        }));

        var sent = await _sent.Task.WaitAsync(Patience, TestContext.Current.CancellationToken);
        JobState state;
        do
        {
            var request = new GetJob { Key = Key };
            state = (await AskUntilOkAsync(() => _host.CallAsync(new GroupId(1), request))).State;
        }
        while (state != JobState.Delivered);

        Assert.Equal(created.Version, sent.Version);
    }

    [Fact]
    public void The_sender_has_the_rules_of_the_databases_from_the_start() =>
        Assert.Same(_host.Routes.Databases, _databasesOfSender);

    [Fact]
    public async Task A_question_that_fails_fails_its_caller_and_not_the_node()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => _host.AskLoopAsync<int>(_ => throw new InvalidOperationException("no")));

        Assert.Equal(new NodeId(1), await _host.AskLoopAsync(loop => loop.Core.Self));
    }

    [Fact]
    public async Task A_wait_ends_when_its_condition_holds()
    {
        var confirmed = _host.ConfirmRoutesAsync(Patience);

        await AdmitAsync();

        Assert.True(await confirmed);
    }

    [Fact]
    public async Task A_wait_whose_condition_never_holds_ends_at_its_time_limit()
    {
        var confirmed = _host.ConfirmRoutesAsync(TimeSpan.FromMilliseconds(100));

        Assert.False(await confirmed.WaitAsync(Patience, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_wait_is_canceled_when_the_node_closes()
    {
        var wait = _host.AskLoopAsync(static loop => loop.Now, until: static _ => false);
        await _host.ReadStateAsync();

        _host.Dispose();

        Assert.True(wait.IsCanceled);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Calls_and_questions_to_a_node_that_closes_end(bool isQuestion)
    {
        var asked = new List<Task>();
        var closing = Task.Run(_host.Dispose, TestContext.Current.CancellationToken);
        while (!closing.IsCompleted)
        {
            asked.Add(Ask(isQuestion));
            await Task.WhenAny(asked[^1], closing);
        }

        await closing;
        asked.Add(Ask(isQuestion));

        await Assert.ThrowsAsync<TaskCanceledException>(
            () => Task.WhenAll(asked).WaitAsync(Patience, TestContext.Current.CancellationToken));
    }

    private async Task AdmitAsync()
    {
        await AskUntilOkAsync(() => CallSystemAsync(new AdmitNode
        {
            Name = "node1",
            Node = new NodeId(1),
            Incarnation = _host.Identity.Tag,
            LevelMax = FeatureLevel.Newest,
        }));
    }

    private Task Ask(bool isQuestion) => isQuestion
        ? _host.AskLoopAsync(static loop => loop.Core.Self)
        : _host.CallAsync(new GroupId(1), new GetJob { Key = Key });

    void IPeerLinks.SendBatch(NodeId peer, PeerChannel channel, ReadOnlySpan<byte> bytes) => Assert.Fail("it is alone");

    void IPeerLinks.Flush()
    {
    }

    void IPeerLinks.SendMessage(NodeId node, byte[] bytes) => Assert.Fail("it is alone");

    bool IPeerLinks.TryForward(in RouterSend send) => false;

    void IPeerLinks.SendReply(NodeId node, ReadOnlySpan<byte> reply) => Assert.Fail("it is alone");

    void IAttemptSender.Send(in SendRequest attempt, IAttemptLink link) => _ = SendAsync(attempt, link);

    private NodeHostTests CreateSender(DatabaseTable databases)
    {
        _databasesOfSender = databases;
        return this;
    }

    private async Task SendAsync(SendRequest attempt, IAttemptLink link)
    {
        Assert.True(await link.MayWriteAsync());
        _sent.TrySetResult(attempt);
        link.OnEnded(AttemptResult.Done(200, durationMs: 1));
    }

    public void Dispose()
    {
        _host.Dispose();
        Directory.Delete(_path, recursive: true);
    }

    private static async Task<JobAnswer> AskUntilOkAsync(Func<Task<CallAnswer>> ask)
    {
        var poll = new Poll();
        JobAnswer answer;
        do
        {
            answer = (await ask().WaitAsync(Patience, TestContext.Current.CancellationToken)).Answer;
            await poll.PauseAsync($"The last answer was {answer.Code}.");
        }
        while (answer.Code is ErrorCode.NotLeader or ErrorCode.Overloaded or ErrorCode.Unavailable);

        Assert.Equal(ErrorCode.None, answer.Code);
        return answer;
    }

    private Task<CallAnswer> CallSystemAsync(SystemCommand command) =>
        _host.CallAsync(GroupId.System, new SystemCall(command));
}
