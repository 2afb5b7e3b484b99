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
            Note<InvalidOperationException>(sample, error);
        }

        await server.AdvanceAsync(TimeSpan.Zero);

        Assert.Empty(samples.Where(sample => sample.IsLossy != refused.Contains(sample)).Select(sample => sample.Text));
        var expected = samples.Except(refused).Select(sample => sample.Text);
        Assert.Equal(expected.Order(), inbox.Select(Sample.Describe).Order());
        Assert.InRange(inbox.Count, 20, samples.Count - 20);

        ServiceProvider Build(bool hasContract)
        {
            var services = new ServiceCollection().AddSingleton(inbox);
            var builder = services.AddTimeMachine(_ => { }).RefuseLossyJobs().AddWorker("work");
            foreach (var (index, sample) in samples.Index())
            {
                var error = Record.Exception(() => sample.AddJob(builder, $"{index}", hasContract));
                Note<ArgumentException>(sample, error);
            }

            server.AddTo(services);
            return services.BuildServiceProvider();
        }

        void Note<TError>(Sample sample, Exception? error)
            where TError : Exception
        {
            if (error is not null)
            {
                Assert.Contains("would lose data", Assert.IsType<TError>(error).Message);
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
                sample.AddGrainJob(builder.RefuseLossyJobs(), $"{index}");
            }
        });

        await Task.WhenAll(samples.Select(sample => sample.ScheduleAsync(silo)));
        await server.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal(samples.Select(sample => sample.Text).Order(), silo.Inbox.Select(Sample.Describe).Order());
    }

    [Fact]
    public async Task By_default_a_lossy_type_works_as_before_and_the_log_names_its_member_once()
    {
        var log = new Warnings();
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<WithPrivateSetter<int>>("a", "work").AddJob<Payment>("b", "work")
            .Services.AddSingleton<ILogger<JobTypes>>(log));
        var atStart = Assert.Single(log);

        await app.Jobs.ScheduleAsync(new WithPrivateSetter<int>().With(1), TimeSpan.Zero);
        await app.Jobs.ScheduleAsync<Payment>(new CardPayment(1), TimeSpan.Zero);
        await app.Jobs.ScheduleAsync<Payment>(new CardPayment(2), TimeSpan.Zero);

        Assert.Contains("WithPrivateSetter.Value is not read back", atStart);
        Assert.Contains("A CardPayment is stored as a Payment", Assert.Single(log.Skip(1)));
    }

    [Fact]
    public void Lossy_types_are_also_refused_after_their_registration()
    {
        var builder = new ServiceCollection().AddTimeMachine(_ => { }).AddJob<WithField<int>>("a", "work");

        Assert.Contains("WithField.Value is not", Assert.Throws<ArgumentException>(builder.RefuseLossyJobs).Message);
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
