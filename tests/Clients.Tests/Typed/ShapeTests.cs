using Microsoft.Extensions.Logging;
using TimeMachine.Clients.Tests.Silos;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>A job of any type arrives equal, or its loss is reported.</summary>
public sealed class ShapeTests
{
    private const int Seed = 67;

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Through_both_overloads_each_shape_arrives_equal_or_is_refused(
        bool writerHasContract, bool readerHasContract)
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var samples = Sample.Draw(Seed, deepCount: 100);
        var (refused, inbox) = (new HashSet<Sample>(), new Inbox());
        await using var writer = Build(writerHasContract);
        await using var reader = Build(readerHasContract);
        await server.ConnectWorkersAsync(reader);

        foreach (var sample in samples.Except(refused).ToList())
        {
            var error = await Record.ExceptionAsync(() => sample.ScheduleAsync(writer.GetService<IJobScheduler>()!));
            Note(sample, error);
        }

        await server.AdvanceAsync(TimeSpan.Zero);

        Assert.Empty(samples.Where(sample => sample.IsLossy != refused.Contains(sample)).Select(sample => sample.Text));
        var expected = samples.Except(refused).Select(sample => sample.Text);
        Assert.Equal(expected.Order(), inbox.Select(Sample.Describe).Order());
        Assert.InRange(inbox.Count, 20, samples.Count - 20);

        ServiceProvider Build(bool hasContract)
        {
            var services = new ServiceCollection().AddSingleton(inbox);
            var builder = services.AddTimeMachine(_ => { }).AddWorker("work");
            foreach (var (index, sample) in samples.Index())
            {
                Note(sample, Record.Exception(() => StartAlone(sample, hasContract)));
                if (!refused.Contains(sample))
                {
                    sample.AddJob(builder, $"{index}", hasContract);
                }
            }

            server.AddTo(services);
            return services.BuildServiceProvider();
        }

        void Note(Sample sample, Exception? error)
        {
            if (error is not null)
            {
                Assert.Contains("would lose data", Assert.IsType<InvalidOperationException>(error).Message);
                refused.Add(sample);
            }
        }
    }

    [Fact]
    public async Task Through_a_grain_each_shape_arrives_equal()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var samples = Sample.Draw(Seed, deepCount: 30);
        await using var silo = await ParcelSilo.StartAsync(server, "shop", builder =>
        {
            foreach (var (index, sample) in samples.Index())
            {
                sample.AddGrainJob(builder, $"{index}");
            }
        });

        await Task.WhenAll(samples.Select(sample => sample.ScheduleAsync(silo)));
        await server.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal(samples.Select(sample => sample.Text).Order(), silo.Inbox.Select(Sample.Describe).Order());
    }

    [Fact]
    public async Task If_the_risk_is_accepted_a_lossy_type_is_scheduled_and_the_log_names_its_member_once()
    {
        var log = new Warnings();
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<WithPrivateSetter<int>>("a", "work").AddJob<Payment>("b", "work").RefuseLossyJobs(false)
            .Services.AddSingleton<ILogger<JobTypes>>(log));
        var atStart = Assert.Single(log);

        await app.Jobs.ScheduleAsync(new WithPrivateSetter<int>().With(1), TimeSpan.Zero);
        await app.Jobs.ScheduleAsync<Payment>(new CardPayment(1), TimeSpan.Zero);
        await app.Jobs.ScheduleAsync<Payment>(new CardPayment(2), TimeSpan.Zero);

        Assert.Contains("WithPrivateSetter.Value is not read back", atStart);
        Assert.Contains("A CardPayment is stored as a Payment", Assert.Single(log.Skip(1)));
    }

    [Fact]
    public void A_lossy_type_is_refused_when_the_types_are_first_used()
    {
        var refusal = Assert.Throws<InvalidOperationException>(Contract.Of<WithField<int>>);

        Assert.Contains("WithField.Value is not", refusal.Message);
    }

    private static void StartAlone(Sample sample, bool hasContract)
    {
        var services = new ServiceCollection();
        sample.AddJob(services.AddTimeMachine(_ => { }), "alone", hasContract);
        using var provider = services.BuildServiceProvider();
        _ = provider.GetRequiredService<JobTypes>();
    }

    private sealed class Warnings : List<string>, ILogger<JobTypes>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => Add(formatter(state, exception));
    }
}
