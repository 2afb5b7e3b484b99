using Microsoft.Data.Sqlite;

namespace TimeMachine.Silo.Sql;

/// <summary>Classifies SQL errors without using Npgsql, which a local node does not include.</summary>
internal static class SqlErrors
{
    private const int SqliteInputOutput = 10;
    private const int SqliteFull = 13;
    private const int SqliteCannotOpen = 14;

    /// <summary>Returns whether an error of SQLite would also occur with a new file, as on a full disk.</summary>
    public static bool IsOfDisk(Exception error) =>
        error is SqliteException { SqliteErrorCode: SqliteInputOutput or SqliteFull or SqliteCannotOpen };

    /// <summary>Returns an exception and all its inner exceptions.</summary>
    public static IEnumerable<Exception> Causes(Exception error) => error is AggregateException many
        ? many.Flatten().InnerExceptions.SelectMany(Causes)
        : error.InnerException is { } inner ? Causes(inner).Prepend(error) : [error];
}
