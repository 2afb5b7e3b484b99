namespace TimeMachine.Clients.Tests.Registration;

/// <summary>Stored jobs depend on these names, so no expected value may ever change.</summary>
public sealed class JobTypeNameTests
{
    [Theory]
    [InlineData(typeof(PaymentTimeout), "payment-timeout")]
    [InlineData(typeof(JobNotification), "job-notification")]
    [InlineData(typeof(SendHTTPPing2Times), "send-http-ping2-times")]
    [InlineData(typeof(GrößeÄndern), "größe-ändern")]
    [InlineData(typeof(注文), "注文")]
    [InlineData(typeof(Orders.Command), "orders.command")]
    [InlineData(typeof(Pair<PaymentTimeout, int[]>), "pair-of-payment-timeout-and-int32-array")]
    [InlineData(typeof(Pair<int, int>.Part), "pair.part-of-int32-and-int32")]
    [InlineData(typeof(OnlyInThisFile), "only-in-this-file")]
    public void A_name_is_the_type_in_kebab_case_without_its_namespace(Type type, string name) =>
        Assert.Equal(name, JobTypeNames.Of(type));

    [Fact]
    public void A_name_that_is_too_long_asks_for_the_option()
    {
        var type = Enumerable.Range(0, 4)
            .Aggregate(typeof(PaymentTimeout), (inner, _) => typeof(Pair<,>).MakeGenericType(inner, inner));

        var error = Assert.Throws<ArgumentException>(() => JobTypeNames.Of(type));

        Assert.EndsWith("more than 256 characters. Set the option Name of AddJobType.", error.Message);
    }

    [Fact]
    public void Two_types_with_one_name_are_refused_with_both_full_names()
    {
        var builder = new ServiceCollection().AddTimeMachine(_ => { }).AddJobType((PaymentTimeout job) => { });

        var error = Assert.Throws<ArgumentException>(() => builder.AddJobType((PAYMENTTimeout job) => { }));

        Assert.Contains($"{typeof(PAYMENTTimeout)} and {typeof(PaymentTimeout)} both have the name", error.Message);
    }

    [Fact]
    public async Task A_name_beyond_ASCII_works_as_a_route_and_a_collection()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJobType((注文 job) => { }));
        await app.Jobs.ScheduleAsync(new 注文(), TimeSpan.Zero);

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        var delivery = Assert.Single(app.Cluster.Deliveries);
        Assert.Equal(("注文", WorkerOutcome.Done), (delivery.Route, delivery.Outcome));
    }
}

internal sealed record SendHTTPPing2Times;

internal sealed record PAYMENTTimeout;

internal sealed record GrößeÄndern;

internal sealed record 注文;

internal sealed record Orders
{
    public sealed record Command;
}

internal sealed record Pair<TFirst, TSecond>
{
    public sealed record Part;
}

file sealed record OnlyInThisFile;
