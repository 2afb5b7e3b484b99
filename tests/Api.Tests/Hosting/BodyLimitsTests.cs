using Microsoft.Extensions.Logging.Abstractions;
using TimeMachine.Api.Hosting;
using TimeMachine.Api.Http;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Hosting;

/// <summary>The memory for bodies follows the records of the databases.</summary>
public sealed class BodyLimitsTests
{
    private const int Limit = (int)Limits.RequestBytesMin;

    [Fact]
    public async Task A_database_gets_no_more_memory_for_bodies_than_its_record_says_until_the_limit_is_gone()
    {
        using var cluster = new OneNode();
        var databases = cluster.Grains.Databases();
        var bodies = new BodyBudget(100 * Limit);
        using var limits = new BodyLimits(
            cluster.Watched.Factory, bodies, cluster.Clock, NullLogger<BodyLimits>.Instance);

        await databases.PutAsync(new DatabaseSpec { Name = "shop", RequestBytesMax = Limit });
        await limits.RefreshAsync();
        var isTooMuch = bodies.TryTake("shop", Limit + 1, false);
        var isOther = bodies.TryTake("other", Limit + 1, false);
        await databases.PutAsync(new DatabaseSpec { Name = "shop" });
        await limits.RefreshAsync();

        Assert.Equal((false, true, true), (isTooMuch, isOther, bodies.TryTake("shop", Limit + 1, false)));
    }

    [Fact]
    public async Task A_node_reads_the_limits_once_for_each_revision()
    {
        using var cluster = new OneNode();
        var revisions = new Queue<long>([7, 7, 7, 8, 8]);
        using var limits = new BodyLimits(
            cluster.Watched.Factory,
            new BodyBudget(100 * Limit),
            cluster.Clock,
            NullLogger<BodyLimits>.Instance,
            () => revisions.Dequeue());

        for (var round = 0; round < 5; round++)
        {
            await limits.RefreshAsync();
        }

        Assert.Equal(2, cluster.Watched.CountOf(nameof(IDatabasesGrain.ListAsync)));
    }

    [Fact]
    public async Task All_limits_are_read_and_no_database_without_one()
    {
        using var cluster = new OneNode();
        var databases = cluster.Grains.Databases();
        var bodies = new BodyBudget(100 * Limit);
        using var limits = new BodyLimits(
            cluster.Watched.Factory, bodies, cluster.Clock, NullLogger<BodyLimits>.Instance);
        const int limited = Limits.PageItemsMax + 1;
        for (var i = 0; i < limited; i++)
        {
            await databases.PutAsync(new DatabaseSpec { Name = $"limited-{i:0000}", RequestBytesMax = Limit });
            await databases.PutAsync(new DatabaseSpec { Name = $"other-{i:0000}", RoutesMax = 1 });
        }

        await limits.RefreshAsync();

        // The databases without a limit would fill a third page.
        Assert.Equal(2, cluster.Watched.CountOf(nameof(IDatabasesGrain.ListAsync)));
        Assert.Equal(Limit, bodies.LimitOf($"limited-{limited - 1:0000}"));
    }
}
