namespace TimeMachine.Chaos.Soak;

/// <summary>Checks that each job arrives, and not early. It forgets a job that has arrived or is lost, so its memory
/// does not grow with the length of the run. Any thread may call it. Times are in ms since 1970.</summary>
internal sealed class SoakLedger
{
    /// <summary>A job that is later than this counts as lost.</summary>
    public const int LateMsMax = RunClock.PatienceMs;

    private readonly Dictionary<string, long> _dueMs = [];
    private readonly Dictionary<string, (long Count, string First)> _problems = [];
    private readonly List<long> _lateMs = [];
    private readonly Lock _gate = new();

    public long ArrivedCount { get; private set; }

    /// <summary>Arrivals of jobs that were not expected any more. A fault may cause them.</summary>
    public long RepeatCount { get; private set; }

    public int OpenCount => _dueMs.Count;

    /// <summary>Notes a job before it is created.</summary>
    public void Expect(string id, long dueMs)
    {
        lock (_gate)
        {
            _dueMs.Add(id, dueMs);
        }
    }

    public void NoteRefusal(string id, string reason)
    {
        lock (_gate)
        {
            _dueMs.Remove(id);
            NoteProblem("not created", $"{id} ({reason})");
        }
    }

    /// <summary>Notes an arrival. The trigger time that it states counts only if the job is not expected.</summary>
    /// <returns>Whether the job was expected.</returns>
    public bool NoteArrival(string id, long statedMs, long nowMs)
    {
        lock (_gate)
        {
            var isExpected = _dueMs.Remove(id, out var dueMs);
            if (isExpected)
            {
                ArrivedCount++;
                _lateMs.Add(nowMs - dueMs);
            }
            else
            {
                RepeatCount++;
                dueMs = statedMs;
            }

            if (nowMs < dueMs)
            {
                NoteProblem("early", $"{id} (by {dueMs - nowMs} ms)");
            }

            return isExpected;
        }
    }

    /// <summary>Returns whether any job that was due before the given time is still missing.</summary>
    public bool HasOpen(long dueBeforeMs)
    {
        lock (_gate)
        {
            return _dueMs.Values.Any(dueMs => dueMs < dueBeforeMs);
        }
    }

    /// <summary>Counts the open jobs that were due before a time as lost.</summary>
    public void GiveUp(long dueBeforeMs)
    {
        lock (_gate)
        {
            foreach (var (id, _) in _dueMs.Where(job => job.Value < dueBeforeMs).ToList())
            {
                _dueMs.Remove(id);
                NoteProblem("lost", id);
            }
        }
    }

    /// <summary>Returns the lateness of the jobs that have arrived since the last call.</summary>
    public Lateness TakeLateness()
    {
        lock (_gate)
        {
            var lateness = Lateness.OfMs(_lateMs);
            _lateMs.Clear();
            return lateness;
        }
    }

    /// <summary>Returns a sentence for each kind of problem so far.</summary>
    public List<string> Broken()
    {
        lock (_gate)
        {
            return [.. _problems.Select(static problem =>
                $"{problem.Value.Count} jobs were {problem.Key}, for example {problem.Value.First}")];
        }
    }

    private void NoteProblem(string kind, string job)
    {
        var (count, first) = _problems.GetValueOrDefault(kind, (0, job));
        _problems[kind] = (count + 1, first);
    }
}
