using System.Data.Common;
using System.Net;
using Microsoft.Data.Sqlite;
using Npgsql;
using TimeMachine.Api.Tls;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Configuration;

/// <content>The rules for the ports of a silo, and for its SQL database.</content>
internal static partial class SettingsRules
{
    private static partial IEnumerable<string> HostProblems(SiloSettings settings) =>
        [.. SiloProblems(settings), .. PortProblems(settings.Listen), .. SqlProblems(settings.Sql, settings.Node)];

    private static IEnumerable<string> SiloProblems(SiloSettings settings)
    {
        const string Key = ListenSettings.Section + ":" + nameof(ListenSettings.SiloAddress);
        var (value, address) = (settings.Listen.SiloAddress, OwnAddress.Parse(settings.Listen.SiloAddress));
        if (address is null ? !OwnAddress.IsName(value) : IsAny(address))
        {
            return
            [
                $"{Key} '{value}' is refused. Allowed: the IP address that other nodes connect to, {OwnAddress.Names}.",
            ];
        }

        return IPAddress.IsLoopback(address ?? IPAddress.Any) || settings.Tls.HasFiles() || settings.Tls.AllowPlain
            ? []
            :
            [
                $"{Key} is {value}, off loopback: that needs the three files of {TlsSettings.Section}, or "
                    + $"{TlsSettings.Section}:{nameof(TlsSettings.AllowPlain)}=true where nobody else can reach it.",
            ];
    }

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static IEnumerable<string> PortProblems(ListenSettings listen)
    {
        int[] ports = [listen.SiloPort, listen.LinkPort, listen.GatewayPort, listen.RestPort];
        return ports.Distinct().Count() == ports.Length
            ? []
            : [$"{ListenSettings.Section}: SiloPort, LinkPort, GatewayPort and RestPort must be different ports."];
    }

    private static IEnumerable<string> SqlProblems(SqlSettings sql, NodeSettings node)
    {
        const string Key = SqlSettings.Section + ":" + nameof(SqlSettings.ConnectionString);
        if (sql.Provider is not (SqlSettings.Sqlite or SqlSettings.PostgreSql))
        {
            return [];
        }

        if (sql.Provider == SqlSettings.PostgreSql && string.IsNullOrWhiteSpace(sql.ConnectionString))
        {
            return [$"{Key} is empty: {SqlSettings.PostgreSql} needs one."];
        }

        try
        {
            DbConnectionStringBuilder read = sql.Provider == SqlSettings.PostgreSql
                ? new NpgsqlConnectionStringBuilder(sql.ConnectionString)
                : new SqliteConnectionStringBuilder(sql.ConnectionString);
            return read is SqliteConnectionStringBuilder file ? FileProblems(file.DataSource, node) : [];
        }
        catch (Exception found) when (found is ArgumentException or FormatException or KeyNotFoundException)
        {
            // The exception's message may quote the connection string, including a password.
            return [$"{Key} is refused. Allowed: a connection string for {sql.Provider}."];
        }

        static IEnumerable<string> FileProblems(string path, NodeSettings node) =>
            path is "" or ":memory:" || path.StartsWith("file:", StringComparison.OrdinalIgnoreCase)
                ? [$"{Key} is refused. Allowed for {SqlSettings.Sqlite}: Data Source=FILE."]
                : node.LogDirectory.Length > 0
                    && WithSlash(path).StartsWith(WithSlash(node.LogDirectory), StringComparison.Ordinal)
                    ? [$"{Key} is refused: the file may not be in the node's LogDirectory, where only the log lives."]
                    : [];
    }
}
