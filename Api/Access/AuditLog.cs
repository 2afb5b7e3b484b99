using System.Net;
using TimeMachine.Api.Endpoints;

namespace TimeMachine.Api.Access;

/// <summary>Logs each accepted request to change a route, a database, a key or the cluster.</summary>
internal sealed partial class AuditLog(ClientAddresses addresses, ILoggerFactory loggers)
{
    private const string None = "-";
    private readonly ILogger _log = loggers.CreateLogger(ApiOptions.AuditCategory);

    public void Write(HttpContext http, Operation operation, ApiCall call)
    {
        var (address, names) = (addresses.Of(http), http.Request.RouteValues);
        var (database, id) = ((string?)names["db"] ?? None, call.AuditedId ?? (string?)names["id"] ?? None);
        LogChange(_log, call.Caller.Name, address, operation.Id, database, id, http.Response.StatusCode);
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "key {Key}, address {Address}: {Operation}, database {Database}, id {Id}, status {Status}")]
    private static partial void LogChange(
        ILogger logger, string key, IPAddress address, string operation, string database, string id, int status);
}
