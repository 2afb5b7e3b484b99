using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Tests.Jobs;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Search;

/// <summary>The time begins at 08:00, and each step is an hour.</summary>
public sealed class VNodeForecastTests
{
    private const long HourMs = 3_600_000;
    private readonly AVnode _vnode = new();

    private ForecastQuery Query => new()
    {
        Database = "shop",
        From = _vnode.Now,
        WindowMs = 24 * HourMs,
        StepMs = HourMs,
        Routes = [AVnode.Route],
    };

    [Fact]
    public void A_sample_keeps_the_number_the_routes_and_the_density_of_each_hour()
    {
        for (var i = 0; i < 1_000; i++)
        {
            _vnode.Apply(_vnode.CreateOf("burst" + i, HourMs));
            var route = i % 4 == 0 ? AVnode.OtherRoute : AVnode.Route;
            _vnode.Apply(_vnode.CreateOf("even" + i, (2 * HourMs) + (i * 1_000), route: route));
        }

        var forecast = Read(Query with { JobsMax = 100 });

        Assert.False(forecast.IsExact);
        Assert.Equal(new DueRun(_vnode.Now + HourMs, _vnode.Now + HourMs, 1_000), forecast.Stored[0][0]);
        Assert.Equal(2_000, forecast.Stored.Sum(CountOf));
        Assert.InRange(CountOf(forecast.Stored[1]), 225, 275);
        Assert.InRange(forecast.Stored[0][^1].Last - _vnode.Now - (2 * HourMs), 900_000, 1_100_000);
        Assert.True(Read(Query).IsExact);
    }

    [Fact]
    public void One_frequent_schedule_does_not_stand_for_the_others()
    {
        PutSchedule("a", "* * * * *");
        PutSchedule("b", "0 12 * * *");

        var forecast = Read(Query with { SchedulesMax = 3 });

        Assert.True(forecast.IsExact);
        Assert.InRange(CountOf(forecast.Coming[0]), 1_440, 1_441);
    }

    [Fact]
    public void The_first_schedules_stand_for_all()
    {
        _vnode.Create("job", 100 * HourMs);
        for (var i = 0; i < 200; i++)
        {
            PutSchedule("s" + i, "30 * * * *");
        }

        var forecast = Read(Query with { SchedulesMax = 30 });

        Assert.False(forecast.IsExact);
        Assert.Equal(Enumerable.Repeat(200L, 24), forecast.Coming[0].Select(static run => run.Count));
    }

    [Fact]
    public void A_schedule_for_each_second_is_counted_exactly_in_a_limited_number_of_runs()
    {
        PutSchedule("often", "* * * * * *");
        var query = Query with { From = _vnode.Now + 1_500 };

        var runs = Read(query).Coming[0];

        Assert.InRange(runs.Count, 24, 4_096);
        var steps = runs.GroupBy(run => (run.Last - query.From) / HourMs);
        Assert.Equal(Enumerable.Repeat(3_600L, 24), steps.Select(CountOf));
    }

    [Fact]
    public void A_claimed_job_is_not_overdue()
    {
        _vnode.Create("claimed");
        _vnode.Create("waiting");
        _vnode.Claim("claimed");
        _vnode.Now += 5 * HourMs;

        Assert.Equal(1, CountOf(Read(Query).Stored[0]));
    }

    [Fact]
    public void The_bytes_of_the_call_and_of_its_body_are_pinned()
    {
        var call = new ByteWriter();
        var body = new ByteWriter();
        var query = Query with { From = new(1), WindowMs = 3, StepMs = 2, JobsMax = 4, SchedulesMax = 5 };

        new ForecastVNode(query).WriteFields(call);
        new VNodeForecast([[new(new(1), new(3), 4), new(new(4), new(4), 1)]], [[]], IsExact: true).Write(body);

        Assert.Equal("0473686F70" + "0206040405" + "010C73686F700062696C6C696E67", Convert.ToHexString(call.Written));
        Assert.Equal("0102" + "020408" + "020002" + "0100" + "01", Convert.ToHexString(body.Written));
    }

    private static long CountOf(IEnumerable<DueRun> runs) => runs.Sum(static run => run.Count);

    private void PutSchedule(string id, string cron)
    {
        var definition = new ScheduleDefinition
        {
            Timetable = new Timetable { Cron = cron, Zone = UtcOnly.Id },
            Content = new JobContent { Route = AVnode.Route },
        };
        var put = new PutSchedule { Key = AVnode.Key(id), Definition = definition };
        Assert.True(_vnode.Apply(put with { Time = _vnode.Now, RouteRevision = new(1) }).IsOk);
    }

    /// <summary>Runs a query. The call and its reply pass through the codec.</summary>
    private VNodeForecast Read(ForecastQuery query)
    {
        var writer = new ByteWriter();
        CallCodec.Write(writer, new ForecastVNode(query));
        var call = Assert.IsType<ForecastVNode>(CallCodec.ReadCall(writer.Written.ToArray(), FeatureLevel.Newest));
        writer.Clear();
        CallCodec.Write(writer, new CallReply(call.Read(_vnode.Machine).Last()!.Value, default));
        return Assert.IsType<VNodeForecast>(CallCodec.ReadReply(writer.Written.ToArray())!.Value.Answer.Body);
    }
}
