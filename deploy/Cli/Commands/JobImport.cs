using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

/// <summary>Creates the jobs of a file.</summary>
internal sealed class JobImport(Session session, Symbols shared, Argument<string> collection)
{
    private const int JobsPerStep = 5_000;
    private const int ErrorsShownMax = 20;
    private static readonly string[] Known =
        ["id", "trigger_time", "delay_ms", "route", "meta", "mode", "expire_after_ms", "tags"];

    private readonly Argument<string> _file = new("file") { Description = "The file, or - for the standard input" };
    private int _openCount;

    public Command Create() => session.Command(
        "import",
        """
        Schedule many jobs from a file, one on each line

          {"id":"order-42","route":"hook","trigger_time":"2030-01-31T18:00Z","meta":{"order":42}}
          {"id":"order-43","route":"hook","delay_ms":60000,"meta":{"order":43}}

        Further fields are mode, expire_after_ms and tags. Nothing is sent if a line is malformed.
        If all jobs have ids, you can repeat the import without creating a job twice.
        """,
        [shared.Database, collection, _file, shared.DryRun],
        RunAsync);

    private async Task<int> RunAsync()
    {
        var jobs = Input.Read(session, session.Get(_file), ReadLines);
        if (session.Get(shared.DryRun))
        {
            session.Output.WriteResult(
                $"Dry run: {jobs.Count:N0} jobs are well-formed. Their routes and ranges were not checked.",
                Output.ElementOf(new JsonObject { ["jobs"] = jobs.Count }));
            return ExitStatus.Done;
        }

        var client = (await session.PatientClientAsync()).Jobs(session.Get(collection), session.Get(shared.Database));
        var results = new List<BatchResult>();
        try
        {
            await Progress.ShowAsync(session, "jobs", jobs.Count, async report =>
            {
                foreach (var step in jobs.Select(static line => line.Job).Chunk(JobsPerStep))
                {
                    // If the command is interrupted now, these jobs have no result.
                    _openCount = step.Length;
                    results.AddRange(await CreateAsync(client, step));
                    _openCount = 0;
                    report(step.Length);
                    if (results[^1].Error is { IsTransient: true } or { Status: 401 or 403 })
                    {
                        break;
                    }
                }
            });
        }
        finally
        {
            Summarize(jobs, results);
        }

        return results.Where(HasFailed).Select(static result => ExitStatus.Of(result.Error!)).DefaultIfEmpty().Max();
    }

    private async Task<IEnumerable<BatchResult>> CreateAsync(JobsClient client, JobSpec[] jobs)
    {
        try
        {
            return (await client.CreateManyAsync(jobs, session.Token)).Select(static job => new BatchResult(job, null));
        }
        catch (JobBatchException failure)
        {
            return failure.Results.Where(static result => result.IsSent);
        }
    }

    /// <summary>A job that an earlier import has created counts only if it waits or was delivered.</summary>
    private static bool HasFailed(BatchResult result) =>
        result.Error is { Details: not { SameContent: true, State: JobState.Delivered } };

    private void Summarize(List<(int Line, JobSpec Job)> jobs, List<BatchResult> results)
    {
        var failed = results.Index().Where(static result => HasFailed(result.Item)).ToList();
        foreach (var (index, (_, error)) in failed.Take(ErrorsShownMax))
        {
            var state = error!.Details?.State is { } known ? $" It is {known.ToString().ToLowerInvariant()}." : "";
            session.Note($"line {jobs[index].Line}: {error}{state}");
        }

        var createdCount = results.Count(static result => result.Job is { IsCreated: true });
        var unknownCount = failed.Count(static result => result.Item.Error!.MayHaveTakenEffect);
        session.Output.WriteObject(Output.ElementOf(new JsonObject
        {
            ["created"] = createdCount,
            ["existing"] = results.Count - createdCount - failed.Count,
            ["failed"] = failed.Count - unknownCount,
            ["unknown"] = unknownCount + _openCount,
            ["not_sent"] = jobs.Count - results.Count - _openCount,
        }));
    }

    private static List<(int Line, JobSpec Job)> ReadLines(TextReader reader)
    {
        var jobs = new List<(int Line, JobSpec Job)>();
        for (var number = 1; reader.ReadLine() is { } line; number++)
        {
            try
            {
                if (!string.IsNullOrWhiteSpace(line))
                {
                    jobs.Add((number, Parse(line)));
                }
            }
            catch (Exception error) when (
                error is JsonException or InvalidOperationException or FormatException or ArgumentException)
            {
                throw new InvalidDataException($"line {number}: {error.Message}\nNothing was imported.", error);
            }
        }

        return jobs;
    }

    private static JobSpec Parse(string line)
    {
        using var document = JsonDocument.Parse(line, new JsonDocumentOptions { MaxDepth = 65 });
        var fields = document.RootElement.ValueKind == JsonValueKind.Object
            ? document.RootElement.EnumerateObject().ToDictionary(
                static field => field.Name, static field => field.Value)
            : throw new FormatException("Each line must be one JSON object. See 'tm job import --help'.");
        if (fields.Keys.Except(Known).FirstOrDefault() is { } unknown)
        {
            throw new FormatException(
                $"{unknown} is not a field of a job. The fields are: {string.Join(", ", Known)}.");
        }

        var job = new JobSpec
        {
            Id = Find("id")?.GetString(),
            Route = Find("route")?.GetString() ?? throw new FormatException("route is missing."),
            Meta = fields.TryGetValue("meta", out var meta) ? meta.GetRawText() : "{}",
            TriggerTime = Find("trigger_time") is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(MsOf(time)) : null,
            Delay = Find("delay_ms") is { } delay ? TimeSpan.FromMilliseconds(delay.GetInt64()) : null,
            ExpireAfter = Find("expire_after_ms") is { } after ? TimeSpan.FromMilliseconds(after.GetInt64()) : null,
            Tags = Find("tags")?.EnumerateObject()
                .ToDictionary(static tag => tag.Name, static tag => tag.Value.GetString() ?? ""),
            Mode = Find("mode")?.GetString() switch
            {
                null => null,
                "at_least_once" => DeliveryMode.AtLeastOnce,
                "at_most_once" => DeliveryMode.AtMostOnce,
                _ => throw new FormatException("mode must be at_least_once or at_most_once."),
            },
        };
        _ = job.Id is null ? null : RestPath.Of(job.Id);
        return job.TriggerTime.HasValue != job.Delay.HasValue
            ? job
            : throw new FormatException("A job needs either trigger_time or delay_ms.");

        JsonElement? Find(string name) =>
            fields.TryGetValue(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;
    }

    private static long MsOf(JsonElement time) =>
        time.ValueKind == JsonValueKind.String ? Values.TimeMsOf(time.GetString()!) : time.GetInt64();
}
