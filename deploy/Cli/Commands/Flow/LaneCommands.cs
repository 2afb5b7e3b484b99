namespace TimeMachine.Cli.Commands;

internal sealed class LaneCommands(Session session)
{
    private const int ListedMax = Grains.Interfaces.Limits.LanesListedMax;

    private static readonly string[] Columns =
    [
        "collection", "key", "waiting_count", "holder_count", "concurrency", "blocker.id", "blocker.state",
        "blocker.attempt_count", "blocker.next_attempt_at", "waiting_since", "gap_ms", "fixed_limits",
    ];

    private readonly Symbols _shared = new(session);
    private readonly Argument<string> _collection = new("collection") { Description = "A collection, such as orders" };
    private readonly Argument<string> _key = new("key") { Description = "The lane's key, such as customer-7" };
    private readonly Option<int> _limit = Values.Count("--limit", "The most lanes to show", 20, 1, ListedMax);

    private string LanePath =>
        RestPath.Of("lane", session.Get(_shared.Database), session.Get(_collection), session.Get(_key));

    public static Command Create(Session session)
    {
        var lanes = new LaneCommands(session);
        return Symbols.Group(
            "lane",
            "Find and free lanes in which jobs wait, and set their limits",
            [lanes.List(), lanes.Get(), lanes.Set(), lanes.Reset(), lanes.Free()]);
    }

    private Command List() => session.ListCommand(
        "list",
        "List the lanes of a database, each with the job in front. Those with the longest wait come first",
        [_shared.Database, _limit],
        async () =>
        {
            await session.Output.WriteListAsync(await ReadAsync(session.Get(_limit)), Columns);
            return ExitStatus.Done;
        },
        idField: "key");

    private Command Get() => session.Command(
        "get",
        "Show a lane with its limits, and the job that blocks it",
        [_shared.Database, _collection, _key],
        () => session.ShowAsync(new(HttpMethod.Get, LanePath)));

    private Command Set()
    {
        Field[] limits =
        [
            Field.Number("--concurrency", "concurrency", "How many jobs of the lane may run at once"),
            Field.Duration("--gap", "gap_ms", "The least time from the end of an attempt to the next"),
        ];
        return session.Command(
            "set",
            """
            Set the limits of a lane, whatever its jobs say

              tm lane set shop orders customer-7 --concurrency 4

            They hold until 'tm lane reset', even while the lane is empty. The lane keeps a limit that you leave out.
            A gap needs a single slot, so it sets the concurrency to 1. To remove it, give --gap 0s.
            """,
            [_shared.Database, _collection, _key, .. limits],
            () => Field.Read(session, limits) is { Count: > 0 } given
                ? new NodeWarnings(session).ShowAsync(new(HttpMethod.Put, LanePath, Field.ObjectOf(given)))
                : throw new FormatException("Give --concurrency or --gap. 'tm lane reset' removes the limits."));
    }

    private Command Reset() => session.Command(
        "reset",
        "Remove the limits that 'tm lane set' has set, so that those of the lane's jobs apply again",
        [_shared.Database, _collection, _key],
        () => session.ShowAsync(new(HttpMethod.Delete, LanePath)));

    private Command Free() => session.Command(
        "free",
        """
        Give up the failing job that blocks a lane, so that the next one runs

          tm lane free shop orders customer-7

        The job becomes dead. 'tm job redrive' sends it again.
        """,
        [_shared.Database, _collection, _key, _shared.DryRun],
        FreeAsync);

    private async Task<int> FreeAsync()
    {
        var id = FailingJobOf(await session.SendAsync(new(HttpMethod.Get, LanePath)));
        var path = RestPath.Of("job", session.Get(_shared.Database), session.Get(_collection), id);
        if (session.Get(_shared.DryRun))
        {
            await session.ShowAsync(new(HttpMethod.Get, path));
            session.Note("Dry run: without --dry-run, this job would be given up.");
            return ExitStatus.Done;
        }

        await session.ShowAsync(new(HttpMethod.Post, path + "/give-up"));
        session.Note($"The job {id} is dead, and its slot is free. 'tm job redrive' sends it again.");
        return ExitStatus.Done;
    }

    private static string FailingJobOf(JsonElement lane)
    {
        if (!lane.TryGetProperty("blocker", out var blocker))
        {
            throw new InvalidDataException(lane.GetProperty("waiting_count").GetInt64() == 0
                ? "No job waits in this lane. Nothing was changed."
                : "No job blocks the lane at this moment. Nothing was changed.");
        }

        var id = blocker.GetProperty("id").GetString()!;
        return blocker.GetProperty("state").GetString() switch
        {
            "claimed" => throw new InvalidDataException(
                $"The job {id} is running, and keeps its slot until its attempt ends. Nothing was changed."),
            "scheduled" when blocker.GetProperty("attempt_count").GetInt32() == 0 => throw new InvalidDataException(
                $"The job {id} is in front, and has not failed. 'tm job cancel' ends it. Nothing was changed."),
            _ => id,
        };
    }

    private async Task<JsonElement> ReadAsync(int limit)
    {
        var path = RestPath.Of("count", session.Get(_shared.Database), "lanes");
        var response = await session.SendAsync(new(HttpMethod.Get, path + RestPath.QueryOf(("limit", $"{limit}"))));
        return response.GetProperty("lanes");
    }
}
