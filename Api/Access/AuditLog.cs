using System.Net;

namespace TimeMachine.Api.Access;

/// <summary>Logs each accepted request to change a route, a database, a key, the cluster or jobs in bulk.</summary>
internal sealed partial class AuditLog(ILoggerFactory loggers)
{
    private const string None = "-";
    private readonly ILogger _log = loggers.CreateLogger(ApiOptions.AuditCategory);

    /// <summary>Logs a request. Without <paramref name="auditedId"/>, the line has the id of the path.</summary>
    public void Write(HttpContext http, string operationId, Caller caller, string? auditedId)
    {
        var address = ProxyTrust.ClientOf(http);
        var names = http.Request.RouteValues;
        var database = (string?)names["db"] ?? None;
        var id = auditedId ?? (string?)names["id"] ?? None;
        LogChange(_log, caller.Name, address, operationId, database, id, http.Response.StatusCode);
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "key {Key}, address {Address}: {Operation}, database {Database}, id {Id}, status {Status}")]
    private static partial void LogChange(
        ILogger logger, string key, IPAddress address, string operation, string database, string id, int status);
}
