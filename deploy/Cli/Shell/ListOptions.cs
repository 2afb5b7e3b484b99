namespace TimeMachine.Cli.Shell;

/// <summary>The options of a command that prints a list.</summary>
/// <param name="idField">The field that identifies an item; null if the items have none.</param>
internal sealed class ListOptions(string? idField)
{
    private const int ColumnsMax = 100;

    private readonly Option<string> _columns = new("--columns")
    {
        Description = "The fields of the table or CSV, as in --output json. A dot selects a part, as in tags.customer",
        HelpName = "name,...",
    };

    private readonly Option<bool> _ids = new("--ids", "-q") { Description = "Prints only the ids, one on each line" };
    private readonly Option<bool> _wide = new("--wide") { Description = "Does not shorten the table for a terminal" };

    public IEnumerable<Option> All => idField is null ? [_columns, _wide] : [_columns, _ids, _wide];

    /// <exception cref="FormatException">The options contradict each other or the format.</exception>
    public ListView Read(Session session, string format)
    {
        var columns = session.Get(_columns)?.Split(',', StringSplitOptions.TrimEntries).Select(FieldOf).ToArray();
        if (session.Get(_ids) && (columns is not null || format != Output.Table))
        {
            throw new FormatException("--ids cannot be combined with --columns or --output.");
        }

        if (columns is not null && format is Output.Json or Output.Ndjson)
        {
            throw new FormatException("--columns applies to tables and CSV. JSON always has all fields.");
        }

        return columns is not null && (columns.Length > ColumnsMax || columns.Contains(""))
            ? throw new FormatException($"--columns needs 1 to {ColumnsMax} names with commas between, as in id,state.")
            : new(columns, session.Get(_ids) ? idField : null, session.Get(_wide) ? null : session.Terminal.Width);
    }

    /// <summary>Accepts the capitals of a table's header. Only the user's own names depend on their letter case.
    /// </summary>
    private static string FieldOf(string column) => Words.ToRestField(
        column.ToLowerInvariant().Split('.')[0] is ("data" or "meta" or "tags") and var field
            ? field + column[field.Length..]
            : column.ToLowerInvariant());
}
