using System.Net;
using System.Security.Authentication;
using Npgsql;

namespace TimeMachine.Api.Hosting;

/// <summary>Verifies a PostgreSQL on another machine, because it holds the nodes' secret and the list of nodes.
/// </summary>
/// <remarks>By default, Npgsql accepts any certificate, and falls back to plain text. It does not read PGSSLMODE.
/// </remarks>
public static class PostgresTls
{
    private const string Remedies =
        "A PostgreSQL on another machine must have a certificate that is valid for its host name. If a private "
        + "authority has issued it, add 'Root Certificate=FILE' to the connection string. If nobody else can reach "
        + "the network, add 'SSL Mode=Prefer' instead.";

    /// <summary>Npgsql has no type and no code for this error.</summary>
    private const string NoTls = "No SSL enabled connection";

    /// <summary>Parses a connection string, and sets its mode unless it names one. One mode applies to all hosts.
    /// </summary>
    public static NpgsqlConnectionStringBuilder Read(string connectionString)
    {
        var builder = new NpgsqlConnectionStringBuilder(connectionString);
        var hosts = builder.Host?.Split(',', StringSplitOptions.TrimEntries) ?? [];

        // ContainsKey is true for each keyword that Npgsql knows, even if it is not set.
        if (!builder.Keys.Any(static key => key == "SSL Mode") && !Array.TrueForAll(hosts, IsOnThisMachine))
        {
            builder.SslMode = SslMode.VerifyFull;
        }

        return builder;
    }

    /// <summary>Returns the message of an error, with the cause and the remedies if the server was not verified.
    /// </summary>
    public static string Explain(Exception error)
    {
        ArgumentNullException.ThrowIfNull(error);
        var cause = error.GetBaseException();
        return cause is AuthenticationException || cause.Message.Contains(NoTls, StringComparison.Ordinal)
            ? $"{cause.Message.TrimEnd('.')}. {Remedies}"
            : error.Message;
    }

    /// <summary>A path is the directory of a Unix socket, and so is a name that begins with @.</summary>
    private static bool IsOnThisMachine(string host) => Path.IsPathRooted(host) || host.StartsWith('@')
        || host.Split(':')[0].Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPEndPoint.TryParse(host, out var literal) && IPAddress.IsLoopback(literal.Address));
}
