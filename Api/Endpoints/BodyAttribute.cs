using System.Diagnostics.CodeAnalysis;

namespace TimeMachine.Api.Endpoints;

/// <summary>Describes the request body of a handler.</summary>
/// <param name="example">JSON for Swagger UI. People send it unchanged, so it must not change anything that exists.
/// </param>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class BodyAttribute([StringSyntax(StringSyntaxAttribute.Json)] string example) : Attribute
{
    public string Example => example;

    public int BytesMax { get; set; } = Limits.BodyBytesMax;

    public bool IsOptional { get; set; }

    /// <summary>Whether the body's memory budget is returned before the handler runs, because the handler waits.
    /// </summary>
    public bool IsFreedEarly { get; set; }

    /// <summary>The type that the OpenAPI document shows, if it differs from the handler's parameter.</summary>
    public Type? DocumentedAs { get; set; }
}
