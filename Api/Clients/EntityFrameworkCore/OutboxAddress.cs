using System.Runtime.CompilerServices;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Identifies the table into which a context writes its entries.</summary>
/// <param name="Connection">The connection string, without the settings that cannot select another table.</param>
/// <param name="Table">The table's name with its schema.</param>
internal sealed record OutboxAddress(string Connection, string Table)
{
    /// <summary>Parts of the names of those settings. A driver removes the password when it has connected.</summary>
    private static readonly string[] Unrelated = ["password", "pwd", "timeout", "pool", "application", "security info"];

    /// <summary>Does not connect to the database.</summary>
    public static OutboxAddress Of(DbContext context)
    {
        if (!context.Database.IsRelational())
        {
            return new(Connection: "", context.GetType().Name);
        }

        var connection = context.Database.GetDbConnection();
        var settings = connection.ConnectionString
            .Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(static setting => setting.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(static parts => !Unrelated.Any(word => parts[0].Contains(word, StringComparison.OrdinalIgnoreCase)))
            .Select(static parts => $"{parts[0].ToUpperInvariant()}={parts[^1]}")
            .Order(StringComparer.Ordinal);
        var table = context.Model.FindEntityType(typeof(OutboxEntry))?.GetSchemaQualifiedTableName();
        var database = string.Join(';', settings);

        // In SQLite, each connection with this name has its own database.
        var isPrivate = database.Contains("=:memory:", StringComparison.Ordinal);
        return new(isPrivate ? $"{database};{RuntimeHelpers.GetHashCode(connection)}" : database, table ?? "");
    }

    /// <summary>Returns words for the log. The connection string may hold secrets, so they leave it out.</summary>
    public string Describe(DbContext context)
    {
        var connection = context.Database.IsRelational() ? context.Database.GetDbConnection() : null;
        return $"the table {Table} of {context.GetType().Name}, in the database '{connection?.Database}' at "
            + $"'{connection?.DataSource}'";
    }

    public override string ToString() => Table;
}
