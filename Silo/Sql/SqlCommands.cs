using System.Data.Common;

namespace TimeMachine.Silo.Sql;

/// <summary>Creates commands for both kinds of database.</summary>
internal static class SqlCommands
{
    /// <summary>The text must be trusted SQL.</summary>
    public static DbCommand Create(
        DbConnection connection, DbTransaction? transaction, string text, params (string Name, object Value)[] values)
    {
        var command = connection.CreateCommand();
        command.Transaction = transaction;
        command.CommandText = text;
        foreach (var (name, value) in values)
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = name;
            parameter.Value = value;
            command.Parameters.Add(parameter);
        }

        return command;
    }
}
