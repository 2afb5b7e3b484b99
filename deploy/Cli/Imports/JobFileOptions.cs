using System.Text;
using NodaTime;
using TimeMachine.Api.Endpoints;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Imports;

/// <summary>The options that say how a file of jobs is read.</summary>
internal sealed class JobFileOptions(Session session)
{
    private readonly Argument<string> _path = TextFile.PathArgument();
    private readonly Option<Encoding?> _encoding = TextFile.EncodingOption();

    private readonly Option<string> _route =
        new("--route") { Description = "The route of jobs that have none", HelpName = "id" };

    private readonly Option<DateTimeZone?> _zone = new("--zone")
    {
        Description = "The time zone of times that have none, such as Europe/Berlin",
        HelpName = "zone",
        CustomParser = Values.Parser(Zones.Named),
    };

    private readonly Option<string> _order = new Option<string>("--date-order")
    {
        Description = "The order of day, month and year in dates such as 03/04/2030",
    }.AcceptOnlyFromAmong("dmy", "mdy", "ymd");

    private readonly Option<string> _clockChange = new Option<string>("--clock-change")
    {
        Description = "Which reading applies to a local time that the clocks skip or repeat",
    }.AcceptOnlyFromAmong("earlier", "later");

    private readonly Option<string[]> _columns = new("--column")
    {
        Description = "The field of a CSV column, such as 'Due date=trigger_time' or Order=meta.order. May be repeated",
        HelpName = "title=field",
    };

    private readonly Option<string[]> _ignored =
        new("--ignore-column") { Description = "A CSV column that is not read. May be repeated", HelpName = "title" };

    public Symbol[] Symbols => [_path, _route, _zone, _order, _clockChange, _columns, _ignored, _encoding];

    public WrittenTimes Times => field ??= new(session.Get(_zone), session.Get(_order), session.Get(_clockChange));

    public TextFile Open() => new(session, session.Get(_path), _encoding);

    /// <inheritdoc cref="JobReader.Read"/>
    public JobSpec? JobOf(Entry entry, bool isJsonLine) =>
        new JobReader(entry, Times, session.Get(_route), isJsonLine).Read();

    /// <summary>Returns the field of a CSV column; null if its title is unknown.</summary>
    public string? FieldOf(string title)
    {
        if (session.Get(_ignored)!.Any(ignored => CsvTable.AreAlike(ignored, title)))
        {
            return CsvTable.Ignored;
        }

        return session.Get(_columns)!.Select(MappingOf).FirstOrDefault(one => CsvTable.AreAlike(one.Title, title)).Field
            ?? NamedBy(title) ?? PutBody.ShownJobFields.FirstOrDefault(shown => CsvTable.AreAlike(shown, title));
    }

    /// <summary>Names each <c>--column</c> that has no effect, because the file has no such title.</summary>
    public void NoteUnusedColumns(string[] titles)
    {
        var wanted = session.Get(_columns)!.Select(static text => text[..Math.Max(0, text.LastIndexOf('='))]);
        foreach (var missing in wanted.Where(one => !titles.Any(title => CsvTable.AreAlike(one, title))))
        {
            session.Note($"--column is ignored for '{missing}', because the file has no such CSV column.");
        }
    }

    private static (string Title, string Field) MappingOf(string text) =>
        text.LastIndexOf('=') is > 0 and var index && NamedBy(text[(index + 1)..]) is { } field
            ? (text[..index], field)
            : throw new FormatException($"--column: '{text}' names no field. Write it like 'Due date=trigger_time'.");

    /// <summary>The name after the dot belongs to the user's data, so it keeps its letter case.</summary>
    private static string? NamedBy(string title) =>
        title.Split('.', 2) is [var group, { Length: > 0 } name]
        && group.ToLowerInvariant() is ("meta" or "tags") and var known
            ? $"{known}.{name}"
            : JobReader.Fields.Concat(LaneReader.Parts).FirstOrDefault(field => CsvTable.AreAlike(field, title));
}
