using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Tests.Search;

/// <summary>Replicas compare reasons when they apply a bulk operation, so these texts are golden: a change needs a
/// feature level.</summary>
public sealed class FailureReasonTests
{
    [Theory]
    [InlineData("order 17 not found", "order * not found")]
    [InlineData("No order ord_9Xk2, -3 or 4.50.", "No order * or *.")]
    [InlineData("user dead-beef-4abc-face-feed is locked", "user * is locked")]
    [InlineData("ann.lee+a@example.com has bounced", "* has bounced")]
    [InlineData("connect ECONNREFUSED 10.0.0.1:5432", "connect ECONNREFUSED *")]
    [InlineData("expired at 2030-01-31T18:00:00.5+01:00", "expired at *")]
    [InlineData("missing [1, 22, 333] in GET /orders/7/items?page=2", "missing [*] in GET /orders/*/items?page=*")]
    [InlineData("注文17が見つかりません", "注文*が見つかりません")]
    [InlineData("'customer'; caused by KeyError: orders.py", "'customer'; caused by KeyError: orders.py")]
    [InlineData("failed with status code 404 after 20 ms", "failed with status code 404 after * ms")]
    [InlineData("Exit status 3. HTTP 503", "Exit status 3. HTTP 503")]
    [InlineData("Status: 500, exit code=2", "Status: 500, exit code=2")]
    [InlineData("status 1234, status 12a, zip code 123", "status *, status *, zip code *")]
    [InlineData("\r\n  first \t\0\u0085line \r\nsecond", "first line")]
    public void The_first_line_of_a_message_loses_its_ids_and_numbers(string message, string masked) =>
        Assert.Equal($"Oops2: {masked}", OfWorker("Oops2", message));

    [Theory]
    [InlineData(null, "disk 1 is full", "worker: disk * is full")]
    [InlineData(null, null, "worker")]
    [InlineData("\n", " \n", "worker")]
    [InlineData("S3Error", null, "S3Error")]
    [InlineData("S3Error", "S3Error", "S3Error")]
    public void A_type_or_a_message_may_be_missing(string? type, string? message, string reason) =>
        Assert.Equal(reason, OfWorker(type, message));

    [Theory]
    [InlineData(AttemptError.Status, 404, "status 404")]
    [InlineData(AttemptError.ConnectRefused, 0, "connect: refused")]
    [InlineData(AttemptError.Broken, 500, "broken, status 500")]
    [InlineData(AttemptError.LeaseExpired, 0, "lease_expired")]
    [InlineData(AttemptError.None, 0, "no error")]
    public void Other_attempts_give_their_error_and_status(AttemptError error, ushort status, string reason)
    {
        var first = new AttemptRecord(1, default, 0, AttemptError.Timeout, 0);
        var last = new AttemptRecord(2, default, status, error, 0) { Message = "a response" };

        Assert.Equal(reason, FailureReason.Of(JobState.Unknown, [first, last]));
    }

    [Fact]
    public void Exactly_the_dead_and_unknown_jobs_have_a_reason() => Assert.Equal(
        [JobState.Dead, JobState.Unknown],
        StateSet.All.ToList().Where(static state => FailureReason.Of(state, []) is not null));

    [Fact]
    public void A_long_reason_is_cut_between_code_points_and_ends_without_a_space()
    {
        var faces = string.Concat(Enumerable.Repeat("😀", 253));

        Assert.Equal($"T: {faces}", OfWorker("T", faces + "😀"));
        Assert.Equal($"T: {faces[2..]}", OfWorker("T", faces[2..] + " more"));
    }

    [Fact]
    public void Frequent_reasons_survive_a_flood_of_rare_ones_in_limited_memory()
    {
        var counts = new ReasonCounts();
        for (var i = 0; i < 5 * ReasonCounts.ReasonsMax; i++)
        {
            counts.Add($"rare {i}", JobState.Dead, count: 1);
            counts.Add(i < 2 * ReasonCounts.ReasonsMax ? "early" : "late", JobState.Unknown, count: 1);
            Assert.InRange(counts.ReasonCount, 1, ReasonCounts.ReasonsMax);
        }

        var largest = counts.ToList().Take(2).Select(static group => (group.Name, group.Total));
        Assert.Equal([("late", 3_000L), ("early", 2_000L)], largest);
        Assert.Equal((10_000, true), (counts.JobCount, counts.HasForgotten));
    }

    private static string? OfWorker(string? type, string? message) => FailureReason.Of(
        JobState.Dead,
        [new(1, default, 0, AttemptError.Worker, 0) { Details = AttemptDetails.Of("host", type), Message = message }]);
}
