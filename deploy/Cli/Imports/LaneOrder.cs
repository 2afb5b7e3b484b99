using TimeMachine.Cli.Files;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Imports;

/// <summary>Orders the jobs of lanes by their trigger times, and then as in the file. A due job takes a free place
/// when it arrives, so an earlier job of its lane must not follow in a later request.</summary>
internal sealed class LaneOrder(DateTimeOffset now)
{
    private long _lastMs = long.MinValue;
    private bool _isFileInOrder = true;

    /// <summary>Notes the next job of the file, while the file is checked.</summary>
    public void Note(JobSpec job)
    {
        if (job.Lane is not null)
        {
            _isFileInOrder &= TimeMsOf(job) >= _lastMs;
            _lastMs = TimeMsOf(job);
        }
    }

    /// <summary>Returns the jobs in the order in which to send them.</summary>
    /// <param name="lines">The jobs that were noted.</param>
    /// <param name="jobOf">Reads the job of an entry again.</param>
    public IEnumerable<(Entry Entry, JobSpec Job)> Apply(
        IEnumerable<(Entry Entry, JobSpec Job)> lines, Func<Entry, JobSpec> jobOf) =>
        _isFileInOrder ? lines : Sort(lines, jobOf);

    private IEnumerable<(Entry Entry, JobSpec Job)> Sort(
        IEnumerable<(Entry Entry, JobSpec Job)> lines, Func<Entry, JobSpec> jobOf)
    {
        using var sorter = new EntrySorter();
        var ids = new SeenIds();
        foreach (var (entry, job) in lines)
        {
            // Of two lines with the same id, the later one must be the one that fails.
            if (job.Id is { } id && FlowRules.LaneKeyOf(id) is not null && ids.IsRepeated(id))
            {
                sorter.Add(long.MaxValue, entry);
            }
            else if (job.Lane is not null)
            {
                sorter.Add(TimeMsOf(job), entry);
            }
            else
            {
                yield return (entry, job);
            }
        }

        foreach (var entry in sorter.Read())
        {
            yield return (entry, jobOf(entry));
        }
    }

    private long TimeMsOf(JobSpec job) => job.TriggerTime?.ToUnixTimeMilliseconds()
        ?? now.ToUnixTimeMilliseconds() + (long)job.Delay!.Value.TotalMilliseconds;
}
