using TimeMachine.Cli.Files;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Imports;

/// <summary>Finds the well-formed jobs that the cluster would refuse, before any job is sent.</summary>
internal sealed class JobChecks(Problems problems, DateTimeOffset now)
{
    /// <summary>No cluster has more routes, so one of these is already missing.</summary>
    private const int RoutesMax = 100_001;

    private readonly SeenIds _ids = new();
    private readonly Dictionary<string, string> _placesByRoute = [];

    public void Check(Entry entry, JobSpec job)
    {
        var spec = new Grains.Interfaces.JobSpec
        {
            Id = job.Id,
            Route = job.Route,
            Meta = Input.Utf8.GetBytes(job.Meta),
            TriggerTimeMs = job.TriggerTime?.ToUnixTimeMilliseconds(),
            DelayMs = (long?)job.Delay?.TotalMilliseconds,
            ExpireAfterMs = (long?)job.ExpireAfter?.TotalMilliseconds,
            Tags = job.Tags,
            Lane = job.Lane is { } lane ? SpecOf(lane) : null,
        };
        if (JobRules.Check(spec, now.ToUnixTimeMilliseconds()) is { } refusal)
        {
            problems.Add($"{entry.PlaceOf(refusal.Details.GetValueOrDefault("field", "meta"))}: {refusal.Message}");
        }
        else if (job.Id is { } id && _ids.IsRepeated(id))
        {
            problems.Add($"{entry.PlaceOf("id")}: An earlier job of the file also has the id '{id}'.");
        }
        else if (_placesByRoute.Count < RoutesMax && !_placesByRoute.ContainsKey(job.Route))
        {
            _placesByRoute[job.Route] = entry.PlaceOf("route");
        }
    }

    public async Task CheckRoutesAsync(Session session, string database)
    {
        foreach (var (route, place) in _placesByRoute.TakeWhile(_ => problems.Count <= Problems.ShownMax))
        {
            try
            {
                await session.SendAsync(new(HttpMethod.Get, RestPath.Of("route", database, route)));
            }
            catch (TimeMachineException failure) when (failure.Error.Code == "E010")
            {
                problems.Add($"{place}: The database {database} has no route '{route}'.");
            }
            catch (TimeMachineException failure) when (failure.Error.Status == 403)
            {
                session.Note("The routes were not checked, because your key may not read them.");
                return;
            }
        }
    }

    private static Grains.Interfaces.LaneSpec SpecOf(JobLane lane) =>
        new() { Key = lane.Key, Concurrency = lane.Concurrency ?? 1, GapMs = (long?)lane.Gap?.TotalMilliseconds ?? 0 };
}
