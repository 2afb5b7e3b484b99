using System.Text.Json.Nodes;
using TimeMachine.Cli.Commands;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Imports;

/// <summary>Sends the jobs of an import in steps, and keeps only the counts of their results.</summary>
internal sealed class JobSender(JobsClient client, Problems problems, bool replaces, Session session)
{
    private const int StepJobsMax = 1_000;
    private const int StepCharsMax = 1_000_000;

    /// <summary>The client gathers them: one full request is under way while the next one fills.</summary>
    private const int ReplacementsAtOnce = 512;

    /// <summary>A job that is due within this time may begin before its step has ended.</summary>
    private static readonly TimeSpan DueSoon = TimeSpan.FromMinutes(1);

    private readonly NodeWarnings _warnings = new(session);
    private int _sentCount;
    private int _createdCount;
    private int _existingCount;
    private int _replacedCount;
    private int _failedCount;

    /// <summary>The exit status of the worst result.</summary>
    public int Status { get; private set; }

    public async Task SendAsync(IEnumerable<(string Place, JobSpec Job)> jobs, Action<long> report)
    {
        foreach (var step in StepsOf(jobs.Select(static line => (line.Place, WithDecodedTags(line.Job)))))
        {
            // If the command is interrupted now, the outcome of these jobs is unknown.
            _sentCount += step.Count;
            var results = await CreateAsync(step.Select(static line => line.Job));
            _sentCount -= step.Count - results.Count;
            var changed = Enumerable.Range(0, results.Count).Where(index => IsReplaced(results[index])).ToHashSet();
            await ReplaceAllAsync([.. step.Select(static line => line.Job)], changed, results);
            foreach (var (index, result) in results.Index())
            {
                Count(step[index].Place, result, changed.Contains(index));
            }

            report(step.Count);
            if (results[^1].Error is { IsTransient: true } or { Status: 401 or 403 })
            {
                return;
            }
        }
    }

    public JsonElement Summarize(int jobCount, int malformedCount, int skippedCount) => Output.ElementOf(new JsonObject
    {
        ["created"] = _createdCount,
        ["existing"] = _existingCount,
        ["failed"] = _failedCount + malformedCount,
        ["unknown"] = _sentCount - _createdCount - _existingCount - _replacedCount - _failedCount,
        ["not_sent"] = jobCount - _sentCount,
        ["replaced"] = _replacedCount,
        ["skipped"] = skippedCount,
    });

    private IEnumerable<List<(string Place, JobSpec Job)>> StepsOf(IEnumerable<(string Place, JobSpec Job)> jobs)
    {
        List<(string, JobSpec)> step = [];
        HashSet<string> dueLanes = [];
        var chars = 0;
        foreach (var line in jobs)
        {
            // A step creates its new jobs before it replaces the others, so they could overtake those of their lane.
            var dueLane = replaces && IsDueSoon(line.Job) ? line.Job.Lane?.Key : null;
            var isFull = step.Count == StepJobsMax || chars >= StepCharsMax;
            if (isFull || (dueLane is not null && dueLanes.Contains(dueLane)))
            {
                yield return step;
                step = [];
                dueLanes.Clear();
                chars = 0;
            }

            step.Add(line);
            chars += line.Job.Meta.Length;
            if (dueLane is not null)
            {
                dueLanes.Add(dueLane);
            }
        }

        if (step.Count > 0)
        {
            yield return step;
        }
    }

    /// <summary>A file has the stored form of tags, as a list does. The client encodes them again.</summary>
    private static JobSpec WithDecodedTags(JobSpec job) =>
        job.Tags is { } tags ? job with { Tags = TagValues.Decode(tags) } : job;

    private static bool IsDueSoon(JobSpec job) =>
        (job.Delay ?? job.TriggerTime - TimeProvider.System.GetUtcNow()) < DueSoon;

    private async Task<List<BatchResult>> CreateAsync(IEnumerable<JobSpec> jobs)
    {
        try
        {
            var created = await client.CreateManyAsync(jobs, session.Token);
            return [.. created.Select(static job => new BatchResult(job, null))];
        }
        catch (JobBatchException failure)
        {
            return [.. failure.Results.Where(static result => result.IsSent)];
        }
    }

    private static bool IsWaiting(RequestError? error) => error is { Code: "E003", Details.State: JobState.Scheduled };

    private bool IsReplaced(BatchResult result) => replaces && IsWaiting(result.Error);

    /// <summary>Returns the jobs that must be replaced in their order. A replaced job re-enters its lane, so the order
    /// of replacement determines the order of jobs with equal times or with delays. The last job also sets the lane's
    /// limits.</summary>
    private static IEnumerable<IEnumerable<int>> ChainsOf(List<JobSpec> jobs, HashSet<int> changed) => changed.Order()
        .GroupBy(index => (object?)jobs[index].Lane?.Key ?? index)
        .SelectMany(lane => lane.DistinctBy(index => jobs[index].Lane).Count() > 1
            ? [lane]
            : lane.GroupBy(index => jobs[index].TriggerTime).AsEnumerable<IEnumerable<int>>());

    private Task ReplaceAllAsync(List<JobSpec> jobs, HashSet<int> changed, List<BatchResult> results) =>
        Parallel.ForEachAsync(
            ChainsOf(jobs, changed),
            new ParallelOptions { MaxDegreeOfParallelism = ReplacementsAtOnce, CancellationToken = session.Token },
            async (indexes, _) =>
            {
                foreach (var index in indexes)
                {
                    results[index] = await ReplaceAsync(jobs[index], results[index].Error!);
                }
            });

    private async Task<BatchResult> ReplaceAsync(JobSpec job, RequestError conflict)
    {
        try
        {
            var options = new ChangeOptions { IfVersion = conflict.Details!.Version };
            return new(await client.PutAsync(job, options, session.Token), null);
        }
        catch (TimeMachineException failure)
        {
            return new(null, failure.Error);
        }
    }

    private void Count(string place, BatchResult result, bool isReplacement)
    {
        // A job that an earlier import has created counts only if it waits or was delivered.
        if (result.Error is { Details: not { SameContent: true, State: JobState.Succeeded } } error)
        {
            var state = error.Details?.State is { } known ? $" It is {known.ToString().ToLowerInvariant()}." : "";
            problems.Add($"{place}: {error}{state}{(IsWaiting(error) ? " --replace replaces it." : "")}");
            _failedCount += error.MayHaveTakenEffect ? 0 : 1;
            Status = Math.Max(Status, ExitStatus.Of(error));
            return;
        }

        _warnings.Note(result.Job?.Warning);
        _ = isReplacement ? _replacedCount++ : result.Job is { IsCreated: true } ? _createdCount++ : _existingCount++;
    }
}
