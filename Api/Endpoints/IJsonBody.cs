using System.Reflection;
using Microsoft.AspNetCore.Http.Features;

namespace TimeMachine.Api.Endpoints;

/// <summary>Marks the handler parameter that receives the request body.</summary>
internal interface IJsonBody;

/// <summary>Binds the body that <see cref="OperationPipeline"/> has read. The framework's own binding has no memory
/// budget, and its errors do not name the field.</summary>
internal interface IJsonBody<TSelf> : IJsonBody, IBindableFromHttpContext<TSelf>
    where TSelf : class, IJsonBody<TSelf>
{
    static ValueTask<TSelf?> IBindableFromHttpContext<TSelf>.BindAsync(HttpContext context, ParameterInfo parameter) =>
        new((TSelf?)context.Features.GetRequiredFeature<ApiCall>().Body);
}
