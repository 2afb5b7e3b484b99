using System.Text;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Primitives;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.TimeZones;
using ErrorCode = TimeMachine.Core.Primitives.ErrorCode;
using RouteTable = TimeMachine.Core.Catalog.RouteTable;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>Counts what the calls for schedules ask of the cluster. The grain has no system group, so it fails if it
/// waits for a proof of the routes.</summary>
public sealed class ScheduleCostTests : IAsyncLifetime
{
    private readonly OneNode _node = new();
    private readonly CountedVNodes _vnodes;
    private readonly SchedulesGrain _schedules;

    public ScheduleCostTests()
    {
        _vnodes = new CountedVNodes(_node.Memory.Node);
        _schedules = new SchedulesGrain(_vnodes, systemGroup: null!, TimeZoneData.BuiltIn, _node.Clock.Fake)
        {
            Name = new CollectionName("shop", "c"),
        };
    }

    public async ValueTask InitializeAsync() =>
        await _node.Grains.Routes("shop").PutAsync(new RouteSpec { Id = "hook", WebhookUrl = "http://127.0.0.1:9/" });

    public ValueTask DisposeAsync()
    {
        _node.Dispose();
        return default;
    }

    [Fact]
    public async Task Warnings_about_routes_wait_for_no_proof_of_the_routes()
    {
        var alert = new ScheduleAlert { Route = "hook", AfterMs = 60_000 };

        var put = await _schedules.PutAsync(ScheduleOf("a") with { ExpireAfterMs = 1_000, Alert = alert });
        var read = await _schedules.GetAsync("a");
        var page = await _schedules.ListAsync(new PageQuery());

        Assert.All(
            [put.Schedule, read.Schedule, Assert.Single(page.Schedules)],
            one => Assert.Contains("the schedule's own route", one!.Warning, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_list_by_prefix_asks_all_vnodes_in_one_step_and_reads_only_its_matches()
    {
        await PutAsync("a:1:x", "a:2:x", "a:2:y", "a:20:x", "a:3:x");

        var ids = await ListAsync("a:2:");

        Assert.Equal(["a:2:x", "a:2:y"], ids);
        Assert.Equal([_vnodes.Count], _vnodes.Steps);
        Assert.Equal([2], _vnodes.PageSizes);
    }

    [Fact]
    public async Task Below_its_level_a_prefix_is_not_sent()
    {
        _vnodes.Level = FeatureLevel.Floor;
        await PutAsync("a:1:x", "a:2:x", "a:3:x");

        Assert.Equal(["a:2:x"], await ListAsync("a:2:"));
    }

    [Theory]
    [InlineData("a:1", 0)]
    [InlineData("a:3", 1)]
    public async Task A_schedule_beyond_the_share_of_its_vnode_is_left_to_another_read(string large, int firstCount)
    {
        await PutAsync("a:2", "a:4");
        var meta = Encoding.UTF8.GetBytes($"\"{new string('x', 100_000)}\"");
        await _schedules.PutAsync(ScheduleOf(large) with { Meta = meta });

        var ids = await ListAsync("a:");

        Assert.Equal(((string[])["a:2", "a:4", large]).Order(StringComparer.Ordinal), ids);
        Assert.Equal([firstCount, 3 - firstCount], _vnodes.PageSizes);
    }

    private static ScheduleSpec ScheduleOf(string id) =>
        new() { Id = id, Route = "hook", Meta = "1"u8.ToArray(), Timing = new() { Cron = "@daily" } };

    private async Task PutAsync(params string[] ids)
    {
        foreach (var id in ids)
        {
            Assert.Null((await _schedules.PutAsync(ScheduleOf(id))).Error);
        }
    }

    private async Task<List<string>> ListAsync(string prefix)
    {
        var page = await _schedules.ListAsync(new PageQuery { IdPrefix = prefix });
        Assert.Equal((null, null), (page.Error, page.Cursor));
        return [.. page.Schedules.Select(static one => one.Spec.Id)];
    }

    /// <summary>One real vnode among empty ones.</summary>
    private sealed class CountedVNodes(IVNodes real) : IVNodes
    {
        private static readonly JobAnswer Empty =
            new(ErrorCode.None) { Body = new ListPage<ScheduleView>([], default) };

        public int Count => 64;

        public FeatureLevel Level { get; set; } = FeatureLevel.Newest;

        public RouteTable? KnownRoutes => real.KnownRoutes;

        /// <summary>The number of calls in each step.</summary>
        public List<int> Steps { get; } = [];

        /// <summary>The number of items in each page of the real vnode.</summary>
        public List<int> PageSizes { get; } = [];

        public Task<JobAnswer> AskAsync(KeyedCall call) => real.AskAsync(call);

        public bool MayBegin(string database, int count, long bytes, out int retryAfterMs) =>
            real.MayBegin(database, count, bytes, out retryAfterMs);

        public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> calls) => real.AskAllAsync(calls);

        public async Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call)
        {
            Assert.True(call.LevelNeeded <= Level);
            if (vnode.Value != 7)
            {
                return Empty;
            }

            var answer = await real.AskAsync(vnode, call);
            PageSizes.Add(((ListPage<ScheduleView>)answer.Body!).Items.Count);
            return answer;
        }

        public List<Task<JobAnswer>> AskVNodes(List<(VNodeId VNode, GroupCall Call)> calls)
        {
            Steps.AddRange(calls is [] ? [] : [calls.Count]);
            return calls.ConvertAll(one => AskAsync(one.VNode, one.Call));
        }
    }
}
