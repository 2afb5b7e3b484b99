using System.Reflection;
using Microsoft.AspNetCore.Http.Features;
using TimeMachine.Api.Access;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints;

/// <summary>A handler parameter with the results of <see cref="OperationPipeline"/>.</summary>
internal sealed class ApiCall(Caller caller, RequestOptions? options) : IBindableFromHttpContext<ApiCall>
{
    public Caller Caller => caller;

    /// <summary>The idempotency key, preconditions and trace of a change. Null if the request has none.</summary>
    public RequestOptions? Options { get; set; } = options;

    /// <summary>Whether the audit log gets a line. A handler sets it for a change of many jobs.</summary>
    public bool IsAudited { get; set; }

    /// <summary>The id for the audit log. A handler sets it if the path has none.</summary>
    public string? AuditedId { get; set; }

    public object? Body { get; set; }

    public required ResponseBody Response { get; init; }

    /// <summary>Whether the response may describe what is stored in a database.</summary>
    public bool MayRead(string database) => caller.Allows(KeyScope.Of(ApiScope.Read, database));

    /// <summary>Whether the response may describe the cluster.</summary>
    public bool MayReadCluster => caller.Allows(KeyScope.Of(ApiScope.ClusterRead, database: null));

    public static ValueTask<ApiCall?> BindAsync(HttpContext context, ParameterInfo parameter) =>
        new(context.Features.GetRequiredFeature<ApiCall>());
}
