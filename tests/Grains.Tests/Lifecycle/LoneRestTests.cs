using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Metrics;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Lifecycle;

public sealed class LoneRestTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly RouteKey Route = RouteKey.Of("shop", "mail");
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly ManualTime _time = new();
    private readonly Readiness _readiness;
    private readonly TrustedKeys _keys;
    private readonly LoneRest _rest;
    private long _turnCount;

    public LoneRestTests()
    {
        _readiness = new Readiness(_time);
        _readiness.NoteFilling("");
        _readiness.Note("");
        _keys = new TrustedKeys(_time);
        _rest = new LoneRest(Calm, _readiness, _keys, new NodeMetrics(new NodeSettings(), Meters, _time), _time);
    }

    private IMeterFactory Meters => _services.GetRequiredService<IMeterFactory>();

    private NodeSample Calm => new() { Keys = new KeyCopy(new RouteTable().Keys, _time.GetTimestamp(), 0, 0) };

    public void Dispose() => _services.Dispose();

    [Fact]
    public void Readiness_keys_and_gauges_stay_fresh_for_a_minute_without_another_thread()
    {
        for (var second = 1; second < 60; second++)
        {
            double[] values = [.. NodeInstrument.All.Select(_ => (double)second)];

            Assert.False(Turn(Calm with { Figures = new NodeFigures { Values = values } }));

            Assert.True(_readiness.IsReady(out _));
            Assert.NotNull(_keys.Read());
            Assert.Equal(second, ReadGauge("storage_full"));
            Assert.Equal(1, ReadGauge("ready"));
        }

        Assert.True(Turn(Calm));
    }

    [Fact]
    public void A_thread_that_runs_no_turn_is_not_ready_and_its_keys_are_not_trusted()
    {
        Turn(Calm);

        _time.Advance(10 * Second);

        Assert.False(_readiness.IsReady(out _));
        Assert.Null(_keys.Read());
    }

    [Fact]
    public void A_busy_thread_takes_two_samples_a_second()
    {
        var sampleCount = 0;

        for (var turn = 0; turn < 100; turn++)
        {
            _time.Advance(Second / 100);
            sampleCount += _rest.OnWake(turn) && !_rest.EndsWith(Calm) ? 1 : 0;
        }

        Assert.Equal(2, sampleCount);
    }

    [Fact]
    public void A_thread_that_wakes_without_a_turn_stays_ready_and_samples_only_for_the_keys()
    {
        var sampleCount = 0;

        for (var second = 0; second < 30; second++)
        {
            _time.Advance(Second);
            sampleCount += _rest.OnWake(turnCount: 1) && !_rest.EndsWith(Calm) ? 1 : 0;

            Assert.True(_readiness.IsReady(out _));
            Assert.NotNull(_keys.Read());
        }

        Assert.Equal(6, sampleCount);
    }

    [Fact]
    public void Each_piece_of_news_ends_the_rest()
    {
        NodeSample[] samples =
        [
            Calm with { NotReady = "due jobs are not sent" },
            Calm with { WallOffsetMs = -5_000 },
            Calm with { RouteRevision = new CommandNumber(1) },
            Calm with { Figures = new NodeFigures { AllHeld = [Route] } },
            Calm with { Figures = new NodeFigures { Pending = [new("shop", 1)] } },
            Calm with { Figures = new NodeFigures { Leases = [new(Route, 1)] } },
            Calm with { Figures = new NodeFigures { ScheduleEvents = new ScheduleEvent[1] } },
        ];

        Assert.All(samples, sample => Assert.True(Turn(sample)));
    }

    [Fact]
    public void A_drain_ends_the_rest()
    {
        _readiness.DrainFor(60 * Second);

        Assert.True(Turn(Calm));
    }

    /// <summary>Runs a turn a second after the last one, and returns whether the rest ends.</summary>
    private bool Turn(NodeSample sample)
    {
        _time.Advance(Second);
        return _rest.OnWake(++_turnCount) && _rest.EndsWith(sample);
    }

    private double ReadGauge(string name)
    {
        var found = double.NaN;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == Meters && instrument.Name == name)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, _, _) => found = value);
        listener.Start();
        listener.RecordObservableInstruments();
        return found;
    }
}
