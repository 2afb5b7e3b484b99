using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using TimeMachine.Api.Tests.Access;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

/// <summary>What is measured of requests.</summary>
public sealed class MeterTests
{
    [Fact]
    public async Task Requests_are_counted_by_operation_and_status_and_by_no_name_of_a_client()
    {
        await using var host = await ApiHost.StartAsync();
        var counted = new ConcurrentQueue<string>();
        using var listener = Listen<double>(host, "request_seconds", counted);

        await host.PutJobAsync("secret-name");
        await host.SendAsync("GET", ApiHost.Collection + "/none");
        await host.SendAsync("GET", "/secret-path");
        await host.SendAsync("GET", "/%ff");
        await host.SendAsync("GET", "/livez");

        Assert.Equal(["putJob 201", "getJob 404", "none 404", "none 400", "live 200"], counted);
    }

    [Fact]
    public async Task Refusals_because_of_a_key_are_counted_by_reason()
    {
        await using var host = await ApiHost.StartAsync(Keys.Options());
        var counted = new ConcurrentQueue<string>();
        using var listener = Listen<long>(host, "access_refused_total", counted);

        await host.SendAsync("GET", "/cluster");
        await host.SendAsync("GET", "/cluster", null, Keys.Header("unknown"));
        await host.SendAsync("GET", "/cluster", null, Keys.Header(Keys.Reader));
        await host.SendAsync("GET", "/cluster", null, Keys.Header(Keys.All));

        Assert.Equal(["no_key", "unknown_key", "forbidden"], counted);
    }

    [Fact]
    public async Task Gathered_calls_are_counted_apart_from_their_request()
    {
        await using var host = await ApiHost.StartAsync();
        var counted = new ConcurrentQueue<string>();
        using var listener = Listen<long>(host, "gathered_calls_total", counted);

        await host.PutJobAsync("alone");
        await host.SendAsync("POST", ApiHost.Collection + "/gather", """[{"cancel":"a"},{"cancel":"b"}]""");

        Assert.Equal(2, counted.Count);
    }

    private static MeterListener Listen<T>(ApiHost host, string instrumentName, ConcurrentQueue<string> counted)
        where T : struct
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Name == instrumentName && instrument.Meter.Scope == host.Meters)
                {
                    self.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<T>((_, _, tags, _) =>
            counted.Enqueue(string.Join(' ', tags.ToArray().Select(tag => tag.Value))));
        listener.Start();
        return listener;
    }
}
