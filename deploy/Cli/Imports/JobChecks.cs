using System.IO.Hashing;
using System.Runtime.InteropServices;
using TimeMachine.Cli.Files;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Imports;

/// <summary>Finds the well-formed jobs that the cluster would refuse, before any job is sent.</summary>
internal sealed class JobChecks(Problems problems, DateTimeOffset now)
{
    /// <summary>Later ids are compared with these, but not with each other. The cluster still finds those.</summary>
    private const int IdsMax = 1_500_000;

    private const int IdSlots = 1 << 21;

    /// <summary>No cluster has more routes, so one of these is already missing.</summary>
    private const int RoutesMax = 100_001;

    /// <summary>A hash table of a fixed size, so that memory does not grow with the file. 0 is a free slot.</summary>
    private readonly ulong[] _idHashes = new ulong[IdSlots];

    private readonly Dictionary<string, string> _placesByRoute = [];
    private int _idCount;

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
        else if (job.Id is { } id && IsRepeated(id))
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

    private bool IsRepeated(string id)
    {
        var hash = XxHash128.HashToUInt128(MemoryMarshal.AsBytes(id.AsSpan()));
        var (slot, mark) = ((int)(hash % IdSlots), (ulong)(hash >> 64) | 1);
        for (; _idHashes[slot] != 0; slot = (slot + 1) % IdSlots)
        {
            if (_idHashes[slot] == mark)
            {
                return true;
            }
        }

        _idHashes[slot] = ++_idCount <= IdsMax ? mark : 0;
        return false;
    }
}
