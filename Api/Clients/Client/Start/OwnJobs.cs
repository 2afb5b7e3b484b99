using System.Collections.Concurrent;

namespace TimeMachine.Client;

/// <summary>The jobs and schedules that this process has written before its start has ended. Thread-safe.</summary>
internal sealed class OwnJobs(TimeProvider time)
{
    /// <summary>Of further ones, only the earliest time is kept: see <see cref="OverflowAt"/>.</summary>
    public const int CountMax = 100_000;

    private readonly ConcurrentDictionary<OwnKey, OwnJob> _all = new();
    private readonly Lock _gate = new();
    private DateTimeOffset _overflowAt = DateTimeOffset.MaxValue;
    private volatile bool _isClosed;

    /// <summary>No job of the start was created before this time.</summary>
    public DateTimeOffset BegunAt { get; } = time.GetUtcNow();

    /// <summary>When the cluster was last searched for the jobs of other clients.</summary>
    public DateTimeOffset? SearchedAt { get; set; }

    /// <summary>When the first job is due for which there was no room.</summary>
    public DateTimeOffset OverflowAt
    {
        get
        {
            lock (_gate)
            {
                return _overflowAt;
            }
        }
    }

    public List<OwnJob> ListDueBy(DateTimeOffset limit) => [.. _all.Values.Where(job => job.DueAt <= limit)];

    public OwnJob? Find(PulledJob job) => _all.GetValueOrDefault(new(job.Collection, job.Id, IsSchedule: false));

    /// <summary>Notes what a successful change has written. Declared schedules do not count, because no code waits
    /// for them.</summary>
    public void Note(RestRequest request, RestResponse response, string database)
    {
        if (_isClosed || request.Method == HttpMethod.Delete)
        {
            return;
        }

        var now = time.GetUtcNow();
        var names = Array.ConvertAll(request.Path.Split('?')[0].Split('/'), Uri.UnescapeDataString);
        switch (names)
        {
            case ["", "job", var db, var collection, ..] when db == database:
                foreach (var (id, triggerTime) in ReadJobs(response.Body))
                {
                    Add(new(new(collection, id, IsSchedule: false), triggerTime > now ? triggerTime : now));
                }

                break;
            case ["", "schedule", var db, var collection, var id, .. var action]
                when db == database && (request.NeedsRoute || action is ["run" or "backfill"]):
                Add(new(new(collection, id, IsSchedule: true), now));
                break;
        }
    }

    /// <summary>Notes a job that a change has found in its way. The caller may wait for that one instead.</summary>
    public void NoteExisting(RestRequest request, string database)
    {
        if (!_isClosed && request is { NeedsRoute: true, Target: { Id: { } id } target } && target.Database == database)
        {
            Add(new(new(target.Collection, id, IsSchedule: false), time.GetUtcNow()));
        }
    }

    public void Add(OwnJob job)
    {
        lock (_gate)
        {
            if (_all.Count < CountMax || _all.ContainsKey(job.Key))
            {
                _all[job.Key] = job;
            }
            else if (job.DueAt < _overflowAt)
            {
                _overflowAt = job.DueAt;
            }
        }
    }

    /// <summary>Keeps the job if the process has written it again meanwhile.</summary>
    public void Remove(OwnJob job) => _all.TryRemove(KeyValuePair.Create(job.Key, job));

    /// <summary>Forgets everything, and notes nothing more.</summary>
    public void Close()
    {
        _isClosed = true;
        _all.Clear();
    }

    private static IEnumerable<(string Id, DateTimeOffset TriggerTime)> ReadJobs(string body)
    {
        try
        {
            var written = JsonSerializer.Deserialize(body, StartJson.Default.WrittenJobs) ?? new();
            return (written.Results ?? [written]).Where(static job => job is { Id: not null, TriggerTime: not null })
                .Select(static job => (job.Id!, job.TriggerTime!.Value));
        }
        catch (JsonException)
        {
            // The response is not from a node. The caller reports that when it reads the body.
            return [];
        }
    }
}
