using System.Text.Json.Nodes;
using TimeMachine.Cli.Commands;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Imports;

/// <summary>Creates the jobs of a file. It reads the file twice, to check it and to send it, and keeps no job in
/// memory.</summary>
internal sealed class JobImport(Session session, Symbols shared, Argument<string> collection)
{
    private readonly JobFileOptions _options = new(session);
    private readonly Option<string> _onError = Problems.OnErrorOption();
    private readonly Problems _problems = new(session);

    private readonly Option<bool> _replace =
        new("--replace") { Description = "Replaces waiting jobs that have the same id and other content" };

    private JobFile _file = null!;
    private LaneOrder _order = null!;
    private JobChecks? _checks;
    private int _jobCount;
    private int _skippedCount;

    private bool SkipsErrors => session.Get(_onError) == Problems.Skip;

    public Command Create() => session.Command(
        "import",
        """
        Schedule many jobs from a file: JSON Lines, a JSON array, CSV, or the output of 'tm job list'

          {"id":"order-42","route":"hook","trigger_time":"2030-01-31T18:00Z","meta":{"order":42}}
          {"id":"order-43","route":"hook","delay_ms":60000,"meta":{"order":43}}

          id;route;trigger_time;meta.order;tags.customer
          order-44;hook;31.01.2030 19:00;44;7

        Further fields are mode, expire_after_ms, tags and lane. Nothing is sent if the file has an error. In JSON
        Lines, an unknown route, a repeated id or a value out of range fails only its line, without --on-error stop.
        If all jobs have ids, you can repeat the import without creating a job twice. The jobs of a lane run in order
        of their times, whatever their order in the file.
        """,
        [shared.Database, collection, .. _options.Symbols, _replace, _onError, shared.DryRun],
        RunAsync);

    private async Task<int> RunAsync()
    {
        if (SkipsErrors && session.Get(_replace))
        {
            throw new FormatException("With --on-error skip, --replace would let a repeated id replace its first job.");
        }

        using var text = _options.Open();
        await Progress.ShowAsync(session, "jobs checked", total: null, report =>
            Task.Run(() => Check(text, report), session.Token).WaitAsync(session.Token));
        await (_checks?.CheckRoutesAsync(session, session.Get(shared.Database)) ?? Task.CompletedTask);
        if (_problems.Count > 0 && !SkipsErrors)
        {
            throw new InvalidDataException("Nothing was imported. To import the other lines, add --on-error skip.");
        }

        session.Note(_skippedCount > 0
            ? $"The import skips {Plural.Of(_skippedCount, "job")} that the cluster has finished or created itself."
            : _jobCount + _problems.Count == 0 ? "The file has no jobs." : null);
        var status = _problems.Count > 0 ? ExitStatus.Refused : ExitStatus.Done;
        if (!session.Get(shared.DryRun))
        {
            return Math.Max(status, await SendAsync());
        }

        session.Output.WriteResult(
            $"Dry run: {Plural.Of(_jobCount, "job is", "jobs are")} "
            + (_checks is null ? "well-formed. Routes and ranges were not checked." : "valid."),
            Output.ElementOf(new JsonObject { ["jobs"] = _jobCount }));
        return status;
    }

    private void Check(TextFile text, Action<long> report)
    {
        _file = JobFile.Of(text, _options, session);
        _order = new LaneOrder(_options.Times.Now);

        // Scripts rely on JSON Lines as it was released: a refused job fails alone, and a dry run needs no cluster.
        var isStrict = session.Get(_onError) is { } choice ? choice == Problems.Stop : !_file.IsJsonLines;
        _checks = isStrict || session.Get(_replace) ? new JobChecks(_problems, _options.Times.Now) : null;
        foreach (var entry in _file.Read().TakeWhile(_ => SkipsErrors || _problems.Count <= Problems.ShownMax))
        {
            session.Token.ThrowIfCancellationRequested();
            report(1);
            switch (Read(entry))
            {
                case (_, { } problem):
                    _problems.Add(problem);
                    break;
                case ({ } job, _):
                    _jobCount++;
                    _order.Note(job);
                    _checks?.Check(entry, job);
                    break;
                default:
                    _skippedCount++;
                    break;
            }
        }
    }

    private async Task<int> SendAsync()
    {
        // The collector allows garbage in proportion to the live objects, and the table of ids is the largest one.
        _checks = null;
        GC.Collect();
        var client = (await session.PatientClientAsync()).Jobs(session.Get(collection), session.Get(shared.Database));
        var sender = new JobSender(client, _problems, session.Get(_replace), session);
        var lines = _order.Apply(ReadAgain(), entry => _options.JobOf(entry, _file.IsJsonLines)!)
            .Select(static line => (line.Entry.Place, line.Job));
        var malformedCount = _problems.Count;
        try
        {
            await Progress.ShowAsync(session, "jobs", _jobCount, report => sender.SendAsync(lines, report));
            return sender.Status;
        }
        finally
        {
            session.Output.WriteObject(sender.Summarize(_jobCount, malformedCount, _skippedCount));
        }
    }

    /// <summary>Lines that were appended after the check are not sent.</summary>
    private IEnumerable<(Entry Entry, JobSpec Job)> ReadAgain()
    {
        using var entries = _file.Read().GetEnumerator();
        for (var left = _jobCount; left > 0;)
        {
            var entry = entries.MoveNext()
                ? entries.Current
                : throw new InvalidDataException("The file was changed during the import.");
            if (Read(entry).Job is { } job)
            {
                left--;
                yield return (entry, job);
            }
        }
    }

    private (JobSpec? Job, string? Problem) Read(Entry entry)
    {
        try
        {
            return (_options.JobOf(entry, _file.IsJsonLines), null);
        }
        catch (FormatException error)
        {
            return (null, error.Message);
        }
    }
}
