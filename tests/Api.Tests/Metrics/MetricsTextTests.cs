using System.Diagnostics.Metrics;
using TimeMachine.Api.Metrics;

namespace TimeMachine.Api.Tests.Metrics;

/// <summary>Measurements as Prometheus reads them.</summary>
public sealed class MetricsTextTests : IDisposable
{
    private readonly Meter _meter = new("A.Meter");
    private readonly MetricsText _metrics;

    public MetricsTextTests() =>
        _metrics = new MetricsText(MetricNaming.OfNode, instrument => instrument.Meter == _meter);

    [Fact]
    public void Counters_and_gauges_have_their_types_and_names_that_end_as_they_must()
    {
        _meter.CreateCounter<long>("jobs", description: "Jobs\nof a \\ kind.").Add(2);
        _meter.CreateUpDownCounter<int>("timer.count").Add(-3);
        _meter.CreateGauge<double>("b-c").Record(0.5);
        _meter.CreateObservableCounter("seen_total", static () => 4L, description: "Seen.");

        Assert.Equal(
            """
            # HELP a_meter_b_c a meter b c
            # TYPE a_meter_b_c gauge
            a_meter_b_c 0.5
            # HELP a_meter_jobs_total Jobs\nof a \\ kind.
            # TYPE a_meter_jobs_total counter
            a_meter_jobs_total 2
            # HELP a_meter_seen_total Seen.
            # TYPE a_meter_seen_total counter
            a_meter_seen_total 4
            # HELP a_meter_timer a meter timer
            # TYPE a_meter_timer gauge
            a_meter_timer -3

            """,
            Text());
    }

    [Fact]
    public void The_restarts_of_a_peer_add_no_series()
    {
        var counter = _meter.CreateCounter<long>("sent");

        for (var generation = 0; generation < 5_000; generation++)
        {
            counter.Add(1, new("silo", $"S10.0.0.2:11111:{generation}"), new("kind", "a"));
        }

        Assert.EndsWith("counter\na_meter_sent_total{kind=\"a\"} 5000\n", Text(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_histogram_counts_each_value_in_all_buckets_that_it_fits_into()
    {
        var histogram = _meter.CreateHistogram(
            "wait_seconds", advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.5, 1] });

        foreach (var value in new[] { 0.25, 0.5, 0.75, 3 })
        {
            histogram.Record(value, new KeyValuePair<string, object?>("kind", "a"));
        }

        Assert.EndsWith(
            """
            # TYPE a_meter_wait_seconds histogram
            a_meter_wait_seconds_bucket{kind="a",le="0.5"} 2
            a_meter_wait_seconds_bucket{kind="a",le="1"} 3
            a_meter_wait_seconds_bucket{kind="a",le="+Inf"} 4
            a_meter_wait_seconds_sum{kind="a"} 4.5
            a_meter_wait_seconds_count{kind="a"} 4

            """,
            Text(),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SiloAddress", "silo_address")]
    [InlineData("isGateway", "is_gateway")]
    [InlineData("http.route", "http_route")]
    public void The_names_of_labels_are_in_snake_case(string tag, string label) =>
        Assert.Equal(
            $"{label}=\"1\"", MetricName.LabelsOf([KeyValuePair.Create(tag, (object?)1)], MetricNaming.OfNode));

    [Fact]
    public void The_same_labels_in_another_order_are_the_same_series()
    {
        var counter = _meter.CreateCounter<long>("a");

        counter.Add(1, new("x.y", 1), new("b", "\"quoted\""));
        counter.Add(1, new("b", "\"quoted\""), new("x.y", 1));

        Assert.EndsWith("\na_meter_a_total{b=\"\\\"quoted\\\"\",x_y=\"1\"} 2\n", Text(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_series_that_is_no_longer_observed_disappears()
    {
        var routes = new List<string> { "a", "b" };
        _meter.CreateObservableGauge(
            "held",
            () => routes.Select(
                static route => new Measurement<int>(1, new KeyValuePair<string, object?>("r", route))));
        Assert.Contains("a_meter_held{r=\"a\"} 1\na_meter_held{r=\"b\"} 1\n", Text(), StringComparison.Ordinal);

        routes.Remove("a");
        Assert.DoesNotContain("r=\"a\"", Text(), StringComparison.Ordinal);
        routes.Clear();

        Assert.Equal("", Text());
    }

    [Fact]
    public void Label_values_without_end_share_one_series()
    {
        var counter = _meter.CreateCounter<long>("a");

        for (var i = 0; i < 2_100; i++)
        {
            counter.Add(1, new KeyValuePair<string, object?>("id", i));
        }

        var text = Text();
        Assert.Contains("\na_meter_a_total{overflow=\"true\"} 100\n", text, StringComparison.Ordinal);
        Assert.Equal(2_003, text.Count(static letter => letter == '\n'));
    }

    [Fact]
    public void An_instrument_that_throws_does_not_hide_the_others()
    {
        _meter.CreateObservableGauge("bad", static int () => throw new IOException("gone"));
        _meter.CreateObservableGauge("good", static () => 1);

        var text = _metrics.Write(out var failure);

        Assert.IsType<IOException>(Assert.Single(failure!.InnerExceptions));
        Assert.EndsWith("a_meter_good 1\n", text, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _metrics.Dispose();
        _meter.Dispose();
    }

    private string Text()
    {
        var text = _metrics.Write(out var failure);
        Assert.Null(failure);
        return text;
    }
}
