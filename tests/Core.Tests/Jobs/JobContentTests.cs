using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>These tests fail for a new field until it is handled everywhere.</summary>
public sealed class JobContentTests
{
    private static readonly JobContent Full = new()
    {
        Route = RouteKey.Of("shop", "mail"),
        Mode = DeliveryMode.AtMostOnce,
        Meta = "{}"u8.ToArray(),
        Trace = new TraceContext(1, 2, 1),
        TraceState = "a=1",
        ExpireAfterMs = 5,
        Nominal = new UnixMs(7),
        Tags = JobTags.Of([new("customer", "7")]),
        OriginVNode = 3,
        Progress = "[1]",
        Lane = new(Concurrency: 1),
        LaneRank = new(8),
        KeepsLaneLimits = true,
    };

    [Fact]
    public void The_sample_sets_every_field()
    {
        var fields = typeof(JobContent).GetProperties().Where(property => property.CanWrite);

        Assert.All(fields, field => Assert.NotEqual(field.GetValue(JobContent.None), field.GetValue(Full)));
    }
}
