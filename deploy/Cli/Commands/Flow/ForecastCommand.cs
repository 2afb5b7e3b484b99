using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

internal sealed class ForecastCommand(Session session)
{
    private const string Description = """
        Show when the next day's jobs will exceed the rate or the hours of a route, and how late they will be

          tm forecast shop
          tm forecast shop --route hook --window 7d --step 1d

        It includes the jobs that schedules will create. The estimates assume one attempt for each job, and leave
        out concurrency, lanes, expiry and slow recipients.
        """;

    /// <summary>Each vnode reads many jobs and schedules.</summary>
    private static readonly TimeSpan ExtraTime = TimeSpan.FromSeconds(20);

    private readonly Symbols _shared = new(session);
    private readonly Field _route = Field.Text("--route", "route", "id", "Only jobs of this route");
    private readonly Field _window = Field.Duration("--window", "window_ms", "How far ahead, up to 7d. Default: 1d");
    private readonly Field _step = Field.Duration("--step", "step_ms", "Also lists the jobs due in each such period");

    private Field[] Fields => [_route, _window, _step];

    public Command Create() => session.Command("forecast", Description, [_shared.Database, .. Fields], RunAsync);

    private async Task<int> RunAsync()
    {
        var path = RestPath.Of("count", session.Get(_shared.Database), "forecast");
        var query = RestPath.QueryOf(JobFilters.QueryOf(Field.Read(session, Fields)));
        var forecast = await session.SendAsync(new(HttpMethod.Get, path + query) { ExtraTime = ExtraTime });
        if (!session.Output.IsTable)
        {
            session.Output.WriteObject(forecast);
            return ExitStatus.Done;
        }

        foreach (var line in new ForecastText(forecast).Lines())
        {
            await session.Terminal.Out.WriteLineAsync(Output.Printable(line));
        }

        if (_step.JsonIn(session) is not null)
        {
            await session.Terminal.Out.WriteLineAsync();
            await session.Output.WriteListAsync(StepsOf(forecast).ToAsyncEnumerable(), "from", "stored", "coming");
        }

        return ExitStatus.Done;
    }

    private static IEnumerable<JsonElement> StepsOf(JsonElement forecast)
    {
        var fromMs = forecast.GetProperty("from").GetInt64();
        var stepMs = forecast.GetProperty("step_ms").GetInt64();
        var coming = forecast.GetProperty("coming");
        return forecast.GetProperty("stored").EnumerateArray().Select((stored, step) => Output.ElementOf(new JsonObject
        {
            ["from"] = fromMs + (step * stepMs),
            ["stored"] = stored.GetInt64(),
            ["coming"] = coming[step].GetInt64(),
        }));
    }
}
