using System.Text;
using TimeMachine.Cli.Commands;
using TimeMachine.Cli.Definitions;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Imports;

/// <summary>Applies a crontab to the schedules of a collection.</summary>
internal sealed class ScheduleImport(Session session)
{
    private readonly Symbols _shared = new(session);
    private readonly ApplyRun _run = new(session);
    private readonly Problems _problems = new(session);
    private readonly Argument<string> _collection = new("collection") { Description = "A collection, such as cron" };
    private readonly Argument<string> _path = TextFile.PathArgument();
    private readonly Option<Encoding?> _encoding = TextFile.EncodingOption();
    private readonly Option<string> _onError = Problems.OnErrorOption();
    private readonly Field _route = Field.Text("--route", "route", "id", "The route of the jobs").AsRequired();

    private readonly Field _mode = Field.Choice(
        "--mode", "mode", "Default: at_most_once, because cron repeats no command", "at_most_once", "at_least_once");

    private readonly Field[] _alert = AlertOptions.Create();
    private readonly Option<string> _zone = new("--zone")
    {
        Description = "The time zone of the crontab's machine, such as Europe/Berlin. CRON_TZ overrides it",
        HelpName = "zone",
    };

    private readonly Option<string> _kind = new Option<string>("--kind")
    {
        Description = "system: a user precedes each command, as in /etc/crontab",
    }.AcceptOnlyFromAmong("user", "system");

    public Command Create() => session.Command(
        "import",
        """
        Create or update a schedule for each line of a crontab

          crontab -l | tm schedule import shop cron - --route commands --zone Europe/Berlin --dry-run

        The cluster runs no commands. The route's recipient or worker gets each one as {"command":"..."}.
        """,
        [
            _shared.Database, _collection, _path, _route, _mode, .. _alert, _zone, _kind, _encoding, _onError,
            .. _run.Options,
        ],
        RunAsync);

    private async Task<int> RunAsync()
    {
        var scope = new Scope(Kind.Schedule, session.Get(_shared.Database), session.Get(_collection));
        var lines = Input.Wait(session, () => Read(scope));
        var current = (await scope.ReadAsync(session)).ToList();
        var set = new DefinitionSet(_problems, new(session.Terminal.MemoryBytes)) { Scopes = { scope } };
        foreach (var same in lines.GroupBy(static line => line.Id))
        {
            AddNumbered(set, [.. same], current.FindAll(one => one.Id.StartsWith(same.Key, StringComparison.Ordinal)));
        }

        return await _run.RunAsync(set, _problems, session.Get(_onError) == Problems.Skip);
    }

    /// <summary>Lines with the same command get numbers. An unchanged line keeps its schedule wherever it moves.
    /// </summary>
    private static void AddNumbered(DefinitionSet set, List<Definition> lines, List<Definition> current)
    {
        var changed = new List<Definition>();
        foreach (var line in lines)
        {
            if (current.Find(one => !set.Contains(one.Scope, one.Id) && CronOf(one) == CronOf(line)) is { } same)
            {
                set.Add(line with { Id = same.Id });
            }
            else
            {
                changed.Add(line);
            }
        }

        var (scope, id) = (lines[0].Scope, lines[0].Id);
        var ids = current.Select(static one => one.Id)
            .Concat(Enumerable.Range(1, lines.Count).Select(number => number == 1 ? id : $"{id}-{number}"));
        foreach (var (line, free) in changed.Zip(ids.Where(one => !set.Contains(scope, one))))
        {
            set.Add(line with { Id = free });
        }

        static string CronOf(Definition one) => JsonText.TextOf(one.Fields.GetValueOrDefault("cron", "\"\""));
    }

    private List<Definition> Read(Scope scope)
    {
        using var file = new TextFile(session, session.Get(_path), _encoding);
        if (file.ReadStart().Length == 0)
        {
            throw new InvalidDataException("The file is empty.");
        }

        var crontab = new Crontab(session.Get(_zone), session.Get(_kind) is { } kind ? kind == "system" : null);
        var lines = new List<Definition>();
        var budget = new DefinitionBudget(session.Terminal.MemoryBytes);
        var alert = Field.Nest(Field.Read(session, _alert)).GetValueOrDefault("alert");
        using var reader = file.Read();
        foreach (var (number, line) in reader.Lines())
        {
            if (_problems.Try(() => crontab.Read(number, line)) is { } entry)
            {
                entry.Fields["route"] = _route.JsonIn(session)!;
                entry.Fields["mode"] = _mode.JsonIn(session) ?? JsonText.Quote("at_most_once");
                if (alert is not null)
                {
                    entry.Fields["alert"] = alert;
                }

                entry.Fields.Remove("id", out var id);
                lines.Add(new Definition(scope, JsonText.TextOf(id!), entry.Fields, entry.Place));
                budget.Add(lines[^1]);
            }
            else
            {
                // It may be a variable, which the crontab keeps.
                budget.Add(line);
            }
        }

        return lines;
    }
}
