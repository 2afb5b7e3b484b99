using Microsoft.Extensions.Logging;
using Orleans.Serialization.Invocation;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Grains.Front;

/// <summary>Writes an audit line when an Orleans client changes a route, a database, a key or the cluster. The node's
/// REST interface writes its own lines, also for the requests of <see cref="IRestGrain"/>.</summary>
internal sealed partial class ClientAudit(
    NodeServiceOptions options, ILoggerFactory loggers, IClientGuard? guard = null) : IIncomingGrainCallFilter
{
    private const string None = "-";
    private readonly ILogger _log = loggers.CreateLogger(options.AuditCategory);

    /// <summary>Returns whether a call is audited. Only reads and calls for jobs, schedules and workers are
    /// not, so a new method is audited by default.</summary>
    private static bool Covers(IInvokable call) =>
        call.GetInterfaceType() is var called && called != typeof(IJobsGrain) && called != typeof(ISchedulesGrain)
        && called != typeof(IWorkersGrain) && called != typeof(IWatchGrain) && called != typeof(IRestGrain)
        && ClientAccess.IsContract(called)
        && call.GetMethodName() is not (nameof(IRoutesGrain.GetAsync) or nameof(IRoutesGrain.ListAsync)
            or nameof(IClusterGrain.DescribeAsync) or nameof(IBackupGrain.ReadAsync)
            or nameof(IClusterGrain.CheckHealthAsync) or nameof(IClusterGrain.CheckStopAsync)
            or nameof(IKeysGrain.ReadHashesAsync) or nameof(IKeysGrain.ReadChangedHashesAsync)
            or nameof(IDatabasesGrain.ListUndecidedAsync));

    public Task Invoke(IIncomingGrainCallContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return Covers(context.Request) && !ClientAccess.HasMark(options) ? AuditAsync(context) : context.Invoke();
    }

    private async Task AuditAsync(IIncomingGrainCallContext context)
    {
        var client = Shown(context.SourceId?.Key.ToString());
        var key = guard?.FindKeyName(context.SourceId) ?? None;
        var operation = $"{context.Request.GetInterfaceType().Name}.{context.Request.GetMethodName()}";
        var (database, id) = SubjectOf(context);
        var result = "exception";
        try
        {
            await context.Invoke();
            result = (context.Result as Reply)?.Error?.Code ?? "ok";
        }
        finally
        {
            LogChange(_log, client, key, operation, database, id, result);
        }
    }

    private static (string Database, string Id) SubjectOf(IIncomingGrainCallContext context)
    {
        var database = context.Grain is IRoutesGrain ? Shown(context.TargetId.Key.ToString()) : None;
        return (context.Request.GetArgumentCount() > 0 ? context.Request.GetArgument(0) : null) switch
        {
            string id => (database, Shown(id)),
            RouteSpec route => (database, Shown(route.Id)),
            ApiKeySpec key => (None, Shown(key.Name)),
            DatabaseSpec limits => (Shown(limits.Name), None),
            RestoreSpec page => (Shown(page.Database), None),
            _ => (database, None),
        };
    }

    /// <summary>Hides an invalid name, because it could be very long or contain a forged line.</summary>
    private static string Shown(string? name) => name is not null && NameRules.Check("id", name) is null ? name : None;

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Orleans client {Client}, key {Key}: {Operation}, database {Database}, id {Id}, result {Result}")]
    private static partial void LogChange(
        ILogger logger, string client, string key, string operation, string database, string id, string result);
}
