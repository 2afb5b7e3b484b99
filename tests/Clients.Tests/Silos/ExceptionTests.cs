using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

public sealed class ExceptionTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_refusal_reaches_another_silo_with_its_code_and_its_details()
    {
        await using var silos = await TwoSilos.StartAsync();
        await silos.RunAsync("a", grain => grain.Jobs.ScheduleAsync(grain.JobOf("first"), Hour, "taken"));
        var own = await Assert.ThrowsAsync<TimeMachineException>(() =>
            silos.Jobs.ScheduleAsync(new GrainJob<Close>("script/a", new("second")), Hour, "taken"));

        var crossed = await Assert.ThrowsAsync<TimeMachineException>(
            () => silos.RunAsync("a", grain => grain.Jobs.ScheduleAsync(grain.JobOf("second"), Hour, "taken")));

        Assert.Equal(("E003", own.Message), (crossed.Code, crossed.Message));
        Assert.Equal(own.Error with { ProblemJson = null }, crossed.Error);
        Assert.Contains(nameof(RepeatedCreate), crossed.StackTrace);
    }

    [Fact]
    public async Task An_outage_reaches_another_silo_even_as_an_inner_exception()
    {
        await using var silos = await TwoSilos.StartAsync();
        var error = new RequestError { Message = "No response.", MayHaveTakenEffect = true, Cause = new Unknown() };
        var outer = new InvalidOperationException("The bid has failed.", new TimeMachineException(error));

        var crossed = await Assert.ThrowsAsync<InvalidOperationException>(() => silos.RunAsync("a", _ => throw outer));

        Assert.Equal(error with { Cause = null }, Assert.IsType<TimeMachineException>(crossed.InnerException).Error);
    }

    [Fact]
    public async Task A_failed_batch_reaches_another_silo_with_the_result_of_each_job()
    {
        await using var silos = await TwoSilos.StartAsync();
        var at = silos.Server.Time.GetUtcNow() + Hour;

        var crossed = await Assert.ThrowsAsync<JobBatchException>(() => silos.RunAsync("a", grain => grain.Jobs
            .ScheduleManyAsync<GrainJob<Close>>([new(grain.JobOf("a"), at, "one"), new(grain.JobOf("b"), at, "one")])));

        Assert.Equal(("one", at), (crossed.Results[0].Job!.Id, crossed.Results[0].Job!.TriggerTime));
        Assert.Equal(("E003", "E003"), (crossed.Code, crossed.Results[1].Error!.Code));
    }

    private sealed class Unknown : Exception;
}
