using System.Text.Json;
using Shop;
using TimeMachine.Clients.Tests.Flows;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>A batch is read, built and sent a part at a time.</summary>
public sealed class LongBatchTests
{
    private const int PartJobs = 10_000;
    private static readonly JobSpec Job = new() { Route = "hook", Meta = "1", Delay = TimeSpan.Zero };
    private int _readCount;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_lazy_sequence_is_read_once_and_no_further_than_one_part_ahead(bool isTyped)
    {
        using var node = new AcceptingNode();
        await using var services = ServicesOf(node);
        var aheadMax = 0;
        var numbers = Numbers(25_000, _ => aheadMax = Math.Max(aheadMax, _readCount - node.StoredCount));

        var changes = await CreateAsync(services, numbers, isTyped);

        Assert.Equal((25_000, 25_000), (_readCount, node.StoredCount));
        Assert.InRange(aheadMax, 1, PartJobs);
        Assert.Equal(Enumerable.Range(0, 25_000).Select(IdOf), changes.Select(change => change.Id));
        Assert.Equal(new(IdOf(24_999), 25_000, JobState.Scheduled, DateTimeOffset.UnixEpoch, true), changes[^1]);
    }

    [Fact]
    public async Task Large_jobs_make_the_parts_shorter()
    {
        using var node = new AcceptingNode();
        await using var services = ServicesOf(node);
        var (large, aheadMax) = (Job with { Meta = $"\"{new string('x', 200_000)}\"" }, 0);
        var numbers = Numbers(100, _ => aheadMax = Math.Max(aheadMax, _readCount - node.StoredCount));

        var changes = await services.GetRequiredService<TimeMachineClient>().Jobs("c")
            .CreateManyAsync(numbers.Select(number => large with { Id = IdOf(number) }));

        Assert.InRange(aheadMax, 1, 50);
        Assert.Equal(Enumerable.Range(0, 100).Select(IdOf), changes.Select(change => change.Id));
    }

    [Fact]
    public async Task A_job_that_cannot_be_built_halfway_ends_the_batch_with_a_result_for_each_job()
    {
        using var node = new AcceptingNode();
        await using var services = ServicesOf(node);
        var jobs = Numbers(12_000)
            .Select(number => Job with { Id = IdOf(number), Meta = number == 11_000 ? "{" : "1" });

        var failure = await Assert.ThrowsAsync<JobBatchException>(
            () => services.GetRequiredService<TimeMachineClient>().Jobs("c").CreateManyAsync(jobs));

        Assert.IsAssignableFrom<JsonException>(failure.InnerException);
        Assert.Contains("index 11000", failure.Message, StringComparison.Ordinal);
        Assert.Equal((PartJobs, 12_000), (node.StoredCount, failure.Results.Count));
        Assert.All(failure.Results.Take(PartJobs), result => Assert.NotNull(result.Job));
        Assert.All(failure.Results.Skip(PartJobs), result => Assert.True(
            result is { IsSent: false, Error: { MayHaveTakenEffect: false, IsTransient: false } }));
    }

    [Theory]
    [InlineData(PartJobs)]
    [InlineData(PartJobs + 5)]
    public async Task A_sequence_that_throws_halfway_reports_what_was_stored(int failingNumber)
    {
        using var node = new AcceptingNode();
        await using var services = ServicesOf(node);
        var numbers = Numbers(12_000, number => _ = number == failingNumber ? throw new IOException("Gone.") : 0);

        var failure = await Assert.ThrowsAsync<JobBatchException>(() => CreateAsync(services, numbers, isTyped: true));

        Assert.IsType<IOException>(failure.InnerException);
        Assert.Equal((PartJobs, failingNumber + 1), (node.StoredCount, failure.Results.Count));
        Assert.Equal(PartJobs, failure.Results.Count(result => result.Job is not null));
    }

    [Fact]
    public async Task A_request_that_fails_halfway_leaves_a_result_for_each_job()
    {
        using var node = new AcceptingNode { StoredMax = 11_000 };
        await using var services = ServicesOf(node);

        var failure = await Assert.ThrowsAsync<JobBatchException>(
            () => CreateAsync(services, Numbers(25_000), isTyped: true));

        var kinds = failure.Results.CountBy(result => (result.Error?.Code, result.IsSent));
        Assert.Equal([new((null, true), 11_000), new(("E025", true), 1_000), new(("E025", false), 13_000)], kinds);
    }

    [Fact]
    public async Task Jobs_of_several_types_enter_a_shared_lane_in_the_order_of_the_batch()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddOrders());
        object[] events = [new OrderPaid(1), new OrderShipped(1), new OrderPaid(2)];
        var at = app.Cluster.Time.GetUtcNow();
        var jobs = events.Select(job => new NewJob<object>(job, at) { Lane = "k" });

        var changes = await app.Jobs.ScheduleManyAsync(jobs);

        Assert.Equal(changes, changes.OrderBy(change => change.Version));
    }

    private static string IdOf(int number) => $"é-{number}";

    private static Task<IReadOnlyList<JobChange>> CreateAsync(
        IServiceProvider services, IEnumerable<int> numbers, bool isTyped) => isTyped
        ? services.GetRequiredService<IJobScheduler>().ScheduleManyAsync(
            numbers.Select(number => new NewJob<PaymentTimeout>(new(number), DateTimeOffset.UnixEpoch, IdOf(number))))
        : services.GetRequiredService<TimeMachineClient>().Jobs("c").CreateManyAsync(
            numbers.Select(number => Job with { Id = IdOf(number) }));

    private static ServiceProvider ServicesOf(AcceptingNode node)
    {
        var services = new ServiceCollection().AddLogging();
        services.AddTimeMachine(options =>
        {
            options.Urls.Add("http://a");
            options.Handler = node;
        }).AddJob<PaymentTimeout>("c", "hook");
        return services.BuildServiceProvider();
    }

    private IEnumerable<int> Numbers(int count, Action<int>? onRead = null)
    {
        for (var number = 0; number < count; number++)
        {
            _readCount++;
            onRead?.Invoke(number);
            yield return number;
        }
    }

    /// <summary>Accepts each job of a batch, and numbers the versions from 1.</summary>
    private sealed class AcceptingNode : HttpMessageHandler
    {
        public int StoredCount { get; private set; }

        public int StoredMax { get; init; } = int.MaxValue;

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (StoredCount >= StoredMax)
            {
                return ScriptedNodes.Refuses(403, "E025")();
            }

            using var jobs = JsonDocument.Parse(await request.Content!.ReadAsStringAsync(cancellationToken));
            var results = jobs.RootElement.EnumerateArray().Select(job => new
            {
                status = 201,
                id = job.GetProperty("id").GetString(),
                version = ++StoredCount,
                state = "scheduled",
                trigger_time = 0,
                created = true,
            });
            return ScriptedNodes.Responds(200, JsonSerializer.Serialize(new { results }))();
        }
    }
}
