using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TimeMachine.Api.Logging;

namespace TimeMachine.Api.Tests.Hosting;

public sealed class LogLimitsTests : IDisposable
{
    private const string Library = "Microsoft.AspNetCore.Server.Kestrel";
    private readonly FixedClock _clock = new();
    private readonly LogLines _lines = new();
    private readonly ILoggerFactory _loggers;

    public LogLimitsTests() => _loggers = LoggerFactory.Create(logging => logging
        .AddLimits().AddProvider(_lines).AddFilter("Debugged", LogLevel.Debug)
        .Services.AddSingleton<TimeProvider>(_clock));

    private string[] Lines => _lines.All.Split('\n', StringSplitOptions.TrimEntries);

    public void Dispose()
    {
        _loggers.Dispose();
        _lines.Dispose();
    }

    [Theory]
    [InlineData(Library, 5)]
    [InlineData("Orleans.Networking", 5)]
    [InlineData("TimeMachine.Api.Hosting.MetricsEndpoint", 5)]
    [InlineData(ApiOptions.AuditCategory, 100)]
    [InlineData("TimeMachine.Grains.Cluster.NodeService", 100)]
    [InlineData("Debugged", 100)]
    public void Only_the_categories_that_a_peer_can_reach_are_limited(string category, int lineCount)
    {
        Log(category, eventId: 1, times: 100);

        Assert.Equal(lineCount, Lines.Length);
    }

    [Fact]
    public void A_flood_gets_one_line_a_minute_and_the_number_of_the_others()
    {
        Log(Library, eventId: 67, times: 100);
        _clock.Advance(TimeSpan.FromSeconds(59));
        Log(Library, eventId: 67, times: 1);
        _clock.Advance(TimeSpan.FromSeconds(1));
        Log(Library, eventId: 67, times: 100);

        Assert.Equal(["Error: 96 lines of event 67 were suppressed since the last one.", "Error: 67"], Lines[5..]);
    }

    [Fact]
    public void A_flood_hides_no_other_event()
    {
        Log(Library, eventId: 67, times: 100);
        Log(Library, eventId: 13, times: 1);
        Log("Orleans.Networking", eventId: 67, times: 1);

        Assert.Equal(["Error: 13", "Error: 67"], Lines[5..]);
    }

    [Fact]
    public void A_long_silence_saves_up_no_more_than_one_burst()
    {
        Log(Library, eventId: 1, times: 1);
        _clock.Advance(TimeSpan.FromDays(1));
        Log(Library, eventId: 1, times: 100);

        Assert.Equal(6, Lines.Length);
    }

    private void Log(string category, int eventId, int times)
    {
        for (var count = 0; count < times; count++)
        {
            _loggers.CreateLogger(category).Log(LogLevel.Error, eventId, eventId, null, (id, _) => $"{id}");
        }
    }
}
