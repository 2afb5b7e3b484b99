using TimeMachine.Core.Encoding;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Forecasts;

/// <summary>Asks a vnode when the jobs of a database will be due.</summary>
/// <remarks>Format: docs/formats/calls.md.</remarks>
public sealed record ForecastQuery
{
    public const int StepsMax = 1_440;

    public const int RoutesMax = 100;

    public const long WindowMsMax = 7 * LocalMs.MsPerDay;

    /// <summary>The highest <see cref="JobsMax"/> and <see cref="SchedulesMax"/>.</summary>
    public const int RowsMax = 25_000;

    public required string Database { get; init; }

    /// <summary>The start of the window. Stored jobs that are due earlier are overdue.</summary>
    public required UnixMs From { get; init; }

    /// <summary>The length of the window: 1 to <see cref="WindowMsMax"/>.</summary>
    public required long WindowMs { get; init; }

    /// <summary>The width of a step, in ms. The last step may be shorter.</summary>
    public required long StepMs { get; init; }

    /// <summary>The routes that are counted separately. All others are counted together.</summary>
    public IReadOnlyList<RouteKey> Routes { get; init; } = [];

    /// <summary>About how many stored jobs are read. The others are extrapolated.</summary>
    public int JobsMax { get; init; } = RowsMax;

    /// <summary>How many schedules are read. The others are extrapolated.</summary>
    public int SchedulesMax { get; init; } = RowsMax;

    public UnixMs To => From + WindowMs;

    public int StepCount => (int)(((WindowMs - 1) / StepMs) + 1);

    internal static ForecastQuery Read(ref ByteReader reader)
    {
        var query = new ForecastQuery
        {
            Database = reader.Name(),
            From = reader.Time(),
            WindowMs = reader.VarI64(),
            StepMs = reader.VarI64(),
            JobsMax = reader.VarInt(RowsMax),
            SchedulesMax = reader.VarInt(RowsMax),
        };
        var routes = new RouteKey[reader.VarInt(RoutesMax)];
        for (var i = 0; i < routes.Length; i++)
        {
            routes[i] = reader.Route();
        }

        var isValid = query.From.Value is > 0 and <= Timetable.TimeMsMax
            && query.WindowMs is > 0 and <= WindowMsMax
            && query.StepMs is > 0 and <= WindowMsMax
            && query.StepCount <= StepsMax;
        if (!isValid)
        {
            reader.Fail();
        }

        return query with { Routes = routes };
    }

    internal void Write(ByteWriter writer)
    {
        writer.Name(Database);
        writer.VarI64(From.Value);
        writer.VarI64(WindowMs);
        writer.VarI64(StepMs);
        writer.VarInt(JobsMax);
        writer.VarInt(SchedulesMax);
        writer.VarInt(Routes.Count);
        foreach (var route in Routes)
        {
            writer.Bytes(route.Bytes);
        }
    }
}
