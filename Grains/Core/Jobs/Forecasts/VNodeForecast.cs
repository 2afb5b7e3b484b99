using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Forecasts;

/// <summary>A vnode's answer to a <see cref="ForecastQuery"/>. The lists are in the order of <see cref="RouteSlots"/>.
/// </summary>
/// <param name="Stored">The due times of waiting jobs.</param>
/// <param name="Coming">The due times of the jobs that schedules have not created yet.</param>
/// <param name="IsExact">False if jobs or schedules were extrapolated from a sample.</param>
/// <remarks>Format: docs/formats/calls.md.</remarks>
public sealed record VNodeForecast(
    IReadOnlyList<IReadOnlyList<DueRun>> Stored, IReadOnlyList<IReadOnlyList<DueRun>> Coming, bool IsExact)
    : IAnswerBody
{
    public void Write(ByteWriter writer)
    {
        Write(writer, Stored);
        Write(writer, Coming);
        writer.Bool(IsExact);
    }

    internal static VNodeForecast Read(ref ByteReader reader) =>
        new(ReadRoutes(ref reader), ReadRoutes(ref reader), reader.Bool());

    private static void Write(ByteWriter writer, IReadOnlyList<IReadOnlyList<DueRun>> routes)
    {
        writer.VarInt(routes.Count);
        foreach (var runs in routes)
        {
            writer.VarInt(runs.Count);
            var previous = default(UnixMs);
            foreach (var run in runs)
            {
                writer.VarI64(run.First - previous);
                writer.VarI64(run.Last - run.First);
                writer.VarI64(run.Count);
                previous = run.Last;
            }
        }
    }

    private static List<List<DueRun>> ReadRoutes(ref ByteReader reader)
    {
        var routes = new List<List<DueRun>>();
        for (var count = reader.VarInt(ForecastQuery.RoutesMax + 1); count > 0 && !reader.Failed; count--)
        {
            routes.Add(ReadRuns(ref reader));
        }

        return routes;
    }

    private static List<DueRun> ReadRuns(ref ByteReader reader)
    {
        var runs = new List<DueRun>();
        var previous = default(UnixMs);
        for (var count = reader.VarInt(DueSlots.SlotsMax); count > 0 && !reader.Failed; count--)
        {
            var first = previous + reader.VarI64();
            var run = new DueRun(first, first + reader.VarI64(), reader.VarI64());
            if (run.First < previous || run.Last < run.First || run.Count <= 0)
            {
                reader.Fail();
            }

            runs.Add(run);
            previous = run.Last;
        }

        return runs;
    }
}
