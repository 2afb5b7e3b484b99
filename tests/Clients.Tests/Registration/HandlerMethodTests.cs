using TimeMachine.Clients.Tests.Typed;

namespace TimeMachine.Clients.Tests.Registration;

/// <summary>The parameters and the results of the handlers of <c>AddJobType</c>.</summary>
public sealed class HandlerMethodTests
{
    private static readonly Dictionary<string, Delegate> Handlers = new()
    {
        ["void"] = (PaymentTimeout job) => { },
        ["Task"] = async (PaymentTimeout job) => await Task.Yield(),
        ["ValueTask"] = (PaymentTimeout job) => ValueTask.CompletedTask,
        ["JobOutcome"] = (PaymentTimeout job) => JobOutcome.Never,
        ["Task<JobOutcome>"] = (PaymentTimeout job) => Task.FromResult(JobOutcome.Never),
        ["ValueTask<JobOutcome>"] = (PaymentTimeout job) => ValueTask.FromResult(JobOutcome.Never),
        ["extension method"] = "bound".HandleTimeout,
        ["failing void"] = void (PaymentTimeout job) => throw new IOException(),
        ["failing Task"] = async (PaymentTimeout job) => await FailLaterAsync(),
        ["failing ValueTask"] = async ValueTask (PaymentTimeout job) => await FailLaterAsync(),
        ["null Task"] = Task (PaymentTimeout job) => null!,
        ["null outcome"] = (PaymentTimeout job) => Task.FromResult<JobOutcome>(null!),
    };

    private static readonly Dictionary<string, Action<TimeMachineBuilder>> Mistakes = new()
    {
        ["async void"] = builder => builder.AddJobType(async void (PaymentTimeout job) => await Task.Yield()),
        ["returns System.Boolean"] = builder => builder.AddJobType((PaymentTimeout job) => false),
        ["returns System.Threading.Tasks.Task`1"] = builder =>
            builder.AddJobType((PaymentTimeout job) => Task.FromResult(Task.CompletedTask)),
        ["several delegates"] = builder =>
            builder.AddJobType(Delegate.Combine(Handlers["void"], Handlers["failing void"])!),
        ["first parameter"] = builder => builder.AddJobType(() => { }),
        ["AttemptContext cannot name"] = builder => builder.AddJobType((AttemptContext context) => { }),
        ["String cannot name"] = builder => builder.AddJobType((string address) => { }),
        ["but has 0"] = builder => builder.AddJobType<PaymentTimeout, Inbox>(),
        ["but has 2"] = builder => builder.AddJobType<PaymentTimeout, Undecided>(),
        ["already has a handler"] = builder => builder.AddJobType(Handlers["void"]).AddJobType(Handlers["Task"]),
        ["take no Lane"] = builder => builder.AddJobType<JobNotification>(() => { }, new() { Lane = _ => "a" }),
        ["either Retries"] = builder => builder.AddJobType<PaymentTimeout>(
            () => { }, new() { Retries = RetryPlan.None, Route = RouteSpec.ForWorkers with { AttemptsMax = 3 } }),
        ["either Timeout"] = builder => builder.AddJobType<PaymentTimeout>(
            () => { }, new() { Timeout = TimeSpan.Zero, Route = RouteSpec.Unchanged with { Timeout = TimeSpan.Zero } }),
    };

    private readonly Inbox _inbox = new();

    public static TheoryData<string> MistakeTexts => [.. Mistakes.Keys];

    [Theory]
    [InlineData("void", WorkerOutcome.Done)]
    [InlineData("Task", WorkerOutcome.Done)]
    [InlineData("ValueTask", WorkerOutcome.Done)]
    [InlineData("JobOutcome", WorkerOutcome.GivenUp)]
    [InlineData("Task<JobOutcome>", WorkerOutcome.GivenUp)]
    [InlineData("ValueTask<JobOutcome>", WorkerOutcome.GivenUp)]
    [InlineData("extension method", WorkerOutcome.GivenUp)]
    [InlineData("failing void", WorkerOutcome.Failed)]
    [InlineData("failing Task", WorkerOutcome.Failed)]
    [InlineData("failing ValueTask", WorkerOutcome.Failed)]
    [InlineData("null Task", WorkerOutcome.Failed)]
    [InlineData("null outcome", WorkerOutcome.Failed)]
    public async Task The_result_of_a_lambda_decides_the_outcome(string kind, WorkerOutcome expected)
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJobType(Handlers[kind]));
        await app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero);

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        var delivery = Assert.Single(app.Cluster.Deliveries);
        Assert.Equal(expected, delivery.Outcome);
        Assert.Equal(kind.StartsWith("failing", StringComparison.Ordinal), delivery.Exception is IOException);
    }

    [Theory]
    [MemberData(nameof(MistakeTexts))]
    public void A_registration_that_cannot_work_is_refused_with_its_cause(string text)
    {
        var builder = new ServiceCollection().AddTimeMachine(_ => { });

        var error = Assert.Throws<ArgumentException>(() => Mistakes[text](builder));

        Assert.Contains(text, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_attempt_gets_its_context_its_token_and_the_services_of_a_new_scope()
    {
        var visits = new List<Visit>();
        await using var app = await TestApplication.StartAsync(builder => builder.AddJobType(Handle).Services
            .AddScoped<Visit>().AddKeyedSingleton("blue", "sky").AddKeyedSingleton("green", "grass"));
        await app.Jobs.ScheduleAsync(new PaymentTimeout(7), TimeSpan.Zero);

        await app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(["7 1 grass True 3", "7 2 grass True 3"], _inbox);
        Assert.Equal([1, 1], visits.Select(visit => visit.DisposalCount));

        JobOutcome Handle(
            PaymentTimeout job,
            CancellationToken token,
            Visit visit,
            [FromKeyedServices("green")] string keyed,
            AttemptContext context,
            int optional = 3)
        {
            visits.Add(visit);
            _inbox.Enqueue($"{job.Order} {context.Attempt} {keyed} {token.CanBeCanceled} {optional}");
            return context.Attempt == 1 ? JobOutcome.RetryAfter(TimeSpan.FromSeconds(1)) : JobOutcome.Done;
        }
    }

    [Fact]
    public async Task One_class_handles_several_types_and_keeps_the_lifetime_that_it_was_given()
    {
        var visit = new Visit();
        await using var app = await TestApplication.StartAsync(builder =>
        {
            builder.Services.AddSingleton(visit).AddSingleton(_inbox);
            builder.AddJobType<PaymentTimeout, Visit>().AddJobType<int, Visit>(new() { Name = "numbers" });
            builder.AddJobType<string, InboxHandler<string>>(new() { Name = "texts" });
        });
        await app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.FromSeconds(1));
        await app.Jobs.ScheduleAsync(2, TimeSpan.FromSeconds(2));
        await app.Jobs.ScheduleAsync("three", TimeSpan.FromSeconds(3));

        await app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(3));

        Assert.Equal([(1, visit), (2, visit), "three"], _inbox);
        Assert.Equal(0, visit.DisposalCount);
    }

    private static async Task FailLaterAsync()
    {
        await Task.Yield();
        throw new IOException();
    }

    private sealed class Visit : IDisposable
    {
        public int DisposalCount { get; private set; }

        public void Handle(PaymentTimeout job, Inbox inbox) => inbox.Enqueue((job.Order, this));

        public async Task HandleAsync(Inbox inbox, int job)
        {
            await Task.Yield();
            inbox.Enqueue((job, this));
        }

        public void Dispose() => DisposalCount++;
    }

    private sealed class Undecided(Inbox inbox)
    {
        public void Handle(PaymentTimeout job) => inbox.Enqueue(job);

        public void HandleAsync(PaymentTimeout job) => inbox.Enqueue(job);
    }
}
