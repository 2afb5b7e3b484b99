using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

/// <summary>The commands that list or change the jobs that match a filter.</summary>
internal sealed class JobSelection(Session session, Symbols shared, Argument<string> collection)
{
    private const int RequestsAtOnce = 16;
    private static readonly string[] Unfinished = ["scheduled", "claimed", "retrying"];
    private static readonly string[] GivenUp = ["dead", "unknown"];
    private static readonly string[] Columns =
        ["id", "state", "trigger_time", "route", "attempt_count", Output.LastError];

    private static readonly JobAction Cancel = new("cancel", HttpMethod.Delete, "", Unfinished, GivenUp);
    private static readonly JobAction Run = new("run", HttpMethod.Post, "/run", ["scheduled", "retrying"], []);
    private static readonly JobAction Redrive = new("redrive", HttpMethod.Post, "/redrive", GivenUp, []);
    private readonly Field[] _filters =
    [
        Field.Choice(
            "--state",
            "state",
            "Only jobs in this state",
            [.. Unfinished, "delivered", .. GivenUp, "cancelled", "expired"]),
        Field.Text("--route", "route", "id", "Only jobs of this route"),
        Field.Time("--from", "from", "Only jobs due at this time or later, such as now, -1d or 2030-01-31T18:00Z"),
        Field.Time("--to", "to", "Only jobs due before this time, such as +1h"),
    ];

    private readonly Argument<string?> _id = new("id")
    {
        Description = "The job's id. Leave it out to select many jobs with the options",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<bool> _all = new("--all") { Description = "Selects jobs without a filter" };
    private readonly Option<bool> _yes = new("--yes", "-y") { Description = "Changes many jobs without asking" };

    private string Path => RestPath.Of("job", session.Get(shared.Database), session.Get(collection));

    public Command List() => session.Command(
        "list",
        "List the jobs of a collection, in no particular order",
        [shared.Database, collection, .. _filters, shared.Limit],
        () => shared.ListAsync(ReadAsync(), Columns));

    public IEnumerable<Command> Actions() =>
    [
        CommandOf(Cancel, "Cancel one job or many, and show whether that was in time"),
        CommandOf(Run, "Send one waiting job or many now"),
        CommandOf(Redrive, "Send one dead job or many again"),
    ];

    private Command CommandOf(JobAction action, string description) => session.Command(
        action.Name,
        $"{description}\n\n  tm job {action.Name} shop orders order-42\n"
            + $"  tm job {action.Name} shop orders --route hook --dry-run",
        [
            shared.Database, collection, _id, .. _filters, _all, shared.DryRun, _yes, shared.IfVersion,
            shared.IdempotencyKey,
        ],
        () => (session.Get(_id), Field.Read(session, _filters).Count > 0 || session.Get(_all)) switch
        {
            ({ } id, false) => ActOnOneAsync(action, id),
            (null, true) when shared.Change == new ChangeOptions() => ActOnManyAsync(action),
            (null, true) => throw new FormatException("--if-version and --idempotency-key need the id of one job."),
            (null, false) => throw new FormatException("Give the id of a job, a filter such as --route, or --all."),
            _ => throw new FormatException("Give either the id of a job or filters, not both."),
        });

    private IAsyncEnumerable<JsonElement> ReadAsync() => session.ListAsync(
        Path,
        "jobs",
        [.. Field.Read(session, _filters).Select(static field => (field.Key, $"{JsonNode.Parse(field.Value)}"))]);

    private async Task<int> ActOnOneAsync(JobAction action, string id)
    {
        if (session.Get(shared.DryRun))
        {
            await session.ShowAsync(new RestRequest(HttpMethod.Get, Path + RestPath.Of(id)));
            session.Note("Dry run: this job was not changed.");
            return ExitStatus.Done;
        }

        var response = await session.SendAsync(RequestOf(action, Path, id) with { Options = shared.Change });
        session.Output.WriteObject(response);
        session.Note(OutcomeOf(response) switch
        {
            "won" => "The job was never sent, and never will be.",
            "stopped" => "The job may already have been sent. There will be no further attempt.",
            _ => null,
        });
        return ExitStatus.Done;
    }

    private async Task<int> ActOnManyAsync(JobAction action)
    {
        string[] states = _filters[0].JsonIn(session) is null ? action.States : [.. action.States, .. action.IfNamed];
        if (session.Get(_filters[0]) is [var state] && !states.Contains(state))
        {
            throw new FormatException($"You cannot {action.Name} a job that is {state}.");
        }

        var matching = ReadAsync().Where(job => states.Contains(job.GetProperty("state").GetString()));
        if (session.Get(shared.DryRun))
        {
            var count = await session.Output.WriteListAsync(matching, Columns);
            session.Note($"Dry run: without --dry-run, this would {action.Name} {count:N0} jobs.");
            return ExitStatus.Done;
        }

        var jobs = new List<(string Id, long Version)>();
        await Progress.ShowAsync(session, "jobs found", null, async report =>
        {
            await foreach (var job in matching)
            {
                jobs.Add((job.GetProperty("id").GetString()!, job.GetProperty("version").GetInt64()));
                report(1);
            }
        });
        return jobs.Count == 0 || Confirm($"This will {action.Name} {jobs.Count:N0} jobs.")
            ? await ChangeAllAsync(action, jobs, states)
            : ExitStatus.Refused;
    }

    private bool Confirm(string warning)
    {
        if (session.Get(_yes))
        {
            return true;
        }

        if (!session.Terminal.IsInteractive)
        {
            throw new FormatException($"{warning} Add --yes to do it, or --dry-run to list them.");
        }

        session.Note($"{warning} Type 'yes' to continue:");
        var isConfirmed = Input.ReadLine(session)?.Trim() is "yes" or "y";
        session.Note(isConfirmed ? null : "Nothing was changed.");
        return isConfirmed;
    }

    /// <summary>Changes each job only if it still has the version that was listed.</summary>
    private async Task<int> ChangeAllAsync(JobAction action, List<(string Id, long Version)> jobs, string[] states)
    {
        var (client, path) = (await session.PatientClientAsync(), Path);
        var counts = new ConcurrentDictionary<string, int>(StringComparer.Ordinal);
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = RequestsAtOnce,
            CancellationToken = session.Token,
        };
        try
        {
            await Progress.ShowAsync(session, "jobs", jobs.Count, report => Parallel.ForEachAsync(
                jobs,
                parallel,
                async (job, _) =>
                {
                    var request = RequestOf(action, path, job.Id) with { Options = new() { IfVersion = job.Version } };
                    var outcome = await ChangeAsync(client, request, action == Cancel ? states : null);
                    counts.AddOrUpdate(outcome, 1, static (_, count) => count + 1);
                    report(1);
                }));
        }
        finally
        {
            // After an error, too, the user needs to know how many jobs were changed.
            var summary = new JsonObject { ["matched"] = jobs.Count };
            counts.OrderBy(static count => count.Key, StringComparer.Ordinal).ToList()
                .ForEach(count => summary[count.Key] = count.Value);
            session.Output.WriteObject(Output.ElementOf(summary));
        }

        var skippedCount = counts.GetValueOrDefault("skipped");
        session.Note(skippedCount == 0 ? null : $"{skippedCount:N0} jobs were skipped: they had changed or finished.");
        return skippedCount == 0 ? ExitStatus.Done : ExitStatus.Refused;
    }

    /// <summary>With <paramref name="states"/>, it first checks the job's state. A job keeps its version when it
    /// becomes dead, and a cancel would then erase it.</summary>
    private async Task<string> ChangeAsync(TimeMachineClient client, RestRequest request, string[]? states)
    {
        try
        {
            if (states is not null
                && await session.SendAsync(new(HttpMethod.Get, request.Path), client) is var job
                && !states.Contains(job.GetProperty("state").GetString()))
            {
                return "skipped";
            }

            return OutcomeOf(await session.SendAsync(request, client)) ?? "done";
        }
        catch (TimeMachineException refusal) when (refusal.Code is "E002" or "E004" or "E005" or "E006" or "E008")
        {
            return "skipped";
        }
    }

    private static RestRequest RequestOf(JobAction action, string path, string id) =>
        new(action.Method, path + RestPath.Of(id) + action.PathEnd);

    private static string? OutcomeOf(JsonElement response) =>
        response.TryGetProperty("outcome", out var outcome) ? outcome.GetString() : null;

    /// <param name="Name">The command.</param>
    /// <param name="Method">The method of its request.</param>
    /// <param name="PathEnd">What follows the job's id in the path.</param>
    /// <param name="States">The states of the jobs that a filter selects.</param>
    /// <param name="IfNamed">More states, which are selected only by <c>--state</c>.</param>
    private sealed record JobAction(string Name, HttpMethod Method, string PathEnd, string[] States, string[] IfNamed);
}
