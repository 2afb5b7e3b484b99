using TimeMachine.Api.Endpoints;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Imports;

/// <summary>A file of jobs. Its content shows its format, whatever its name is.</summary>
internal sealed class JobFile(TextFile file, Func<StrictReader, IEnumerable<Entry>> read)
{
    private static readonly string Advice =
        $"The fields are: {string.Join(", ", JobReader.Fields.Concat(LaneReader.Parts))}, meta.NAME and tags.NAME. "
        + "Assign a column with --column 'TITLE=FIELD', or leave it out with --ignore-column TITLE.";

    public bool IsJsonLines { get; private init; }

    /// <exception cref="InvalidDataException">The format is unknown.</exception>
    public static JobFile Of(TextFile file, JobFileOptions options, Session session)
    {
        var start = file.ReadStart();
        if (start.Length == 0 || JsonEntries.HasLines(file))
        {
            options.NoteUnusedColumns([]);
            return new(file, reader => new JsonEntries(reader).ReadLines()) { IsJsonLines = true };
        }

        if (JsonEntries.IsJson(start))
        {
            options.NoteUnusedColumns([]);
            return new(file, reader => new JsonEntries(reader).ReadAll());
        }

        var table = CsvTable.Find(file, options.FieldOf) ?? throw new InvalidDataException(Explain(file));
        var columns = table.ColumnsOf(options.FieldOf, Advice);
        options.NoteUnusedColumns(table.Titles);
        session.Note(table.HeaderLine > 1 ? $"Lines above the header in line {table.HeaderLine} are ignored." : null);
        foreach (var title in table.Titles.Where(static title => title.Split('.') is ["META" or "TAGS", _, ..]))
        {
            session.Note($"The name after the dot keeps its letter case: {options.FieldOf(title)}.");
        }

        var unread = columns.Intersect(PutBody.ShownJobFields).Except([.. JobReader.Fields, "state", "stopped"]);
        foreach (var column in columns.Contains("db") ? [] : unread)
        {
            session.Note($"The column {column} is ignored, because only the cluster sets it. --column can assign it.");
        }

        return new(file, reader => table.Read(reader, columns));
    }

    /// <summary>Reads the file from its start, one entry at a time.</summary>
    public IEnumerable<Entry> Read()
    {
        using var reader = file.Read();
        foreach (var entry in read(reader))
        {
            yield return entry;
        }
    }

    private static string Explain(TextFile file)
    {
        using var reader = file.Read();
        var lines = reader.Lines().Take(100).Select(static line => line.Text).ToList();
        return lines.Exists(Crontab.IsEntry) ? "The file is a crontab. 'tm schedule import' reads it."
            : lines.Contains("databases:") ? "The file has routes and schedules. 'tm apply' reads it."
            : lines.Take(1).Any(Output.IsTableHeader) ? Output.TableAdvice
            : $"The file is not JSON Lines, a JSON array, or CSV with a header that names fields. {Advice}";
    }
}
