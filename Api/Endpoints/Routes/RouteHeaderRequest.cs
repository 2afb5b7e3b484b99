namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>A header.</summary>
[DisplayName("a header")]
internal sealed class RouteHeaderRequest
{
    public const string Expected =
        """must be a list like [{"name":"X-Key","value":"..."}], with a name and a value in each entry""";

    /// <summary>The name.</summary>
    /// <example>Authorization</example>
    [Required]
    public string? Name { get; set; }

    /// <summary>The value.</summary>
    /// <example>Bearer ...</example>
    public string? Value { get; set; }
}
