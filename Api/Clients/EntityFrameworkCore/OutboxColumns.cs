using System.Data;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Compares texts with their columns, which a convention of the application may have shortened.</summary>
internal static partial class OutboxColumns
{
    [GeneratedRegex(@"(?<=\()[0-9]{1,9}\b")]
    private static partial Regex DeclaredLength { get; }

    /// <exception cref="ArgumentException">The entry would fail the application's transaction.</exception>
    public static void RequireFit(IModel model, OutboxEntry entry)
    {
        foreach (var column in TableOf(model).GetProperties())
        {
            if (column.PropertyInfo?.GetValue(entry) is string text && LengthOf(column) is { } lengthMax
                && text.EnumerateRunes().Count() is var length && length > lengthMax)
            {
                throw new ArgumentException(
                    $"The job needs {length} characters in the outbox's column {column.Name}, which the model limits "
                    + $"to {lengthMax}. Call AddTimeMachineOutbox(ignoreTextConventions: true), and add a migration.");
            }
        }

        // Only the meta of a large job has characters beyond ASCII. The database would replace them with '?'.
        if (TableOf(model).FindProperty(nameof(OutboxEntry.Meta))!.FindTypeMapping()
            is RelationalTypeMapping { DbType: DbType.AnsiString } && !Ascii.IsValid(entry.Meta))
        {
            throw new ArgumentException(
                "The job needs Unicode in the outbox's column Meta, which the model turns off. Call "
                + "AddTimeMachineOutbox(ignoreTextConventions: true), and add a migration.");
        }
    }

    public static bool Fits(IModel model, string column, string? text) =>
        text is null || text.Length <= (LengthOf(TableOf(model).FindProperty(column)!) ?? int.MaxValue);

    /// <summary>Returns as much of an error as its column can store. PostgreSQL refuses NUL and half a surrogate pair.
    /// </summary>
    public static string FitError(IModel model, string error)
    {
        var column = TableOf(model).FindProperty(nameof(OutboxEntry.LastError))!;
        var start = error[..Math.Min(error.Length, LengthOf(column) ?? OutboxEntry.ErrorLengthMax)];
        return string.Concat(start.Replace('\0', ' ').EnumerateRunes());
    }

    private static IEntityType TableOf(IModel model) => model.FindEntityType(typeof(OutboxEntry))
        ?? throw new InvalidOperationException(
            "The model has no outbox. Call AddTimeMachineOutbox in OnModelCreating, and add a migration.");

    /// <summary>Reads the length from the column's type, because the type <c>text</c> ignores the model's maximum
    /// length. SQLite enforces neither.</summary>
    private static int? LengthOf(IProperty column) =>
        column.FindTypeMapping() is RelationalTypeMapping type
        && !type.GetType().Name.StartsWith("Sqlite", StringComparison.Ordinal)
        && DeclaredLength.Match(type.StoreType) is { Success: true } length
            ? int.Parse(length.ValueSpan, CultureInfo.InvariantCulture)
            : null;
}
