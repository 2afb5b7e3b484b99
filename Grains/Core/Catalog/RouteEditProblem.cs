namespace TimeMachine.Core.Catalog;

/// <summary>Why an edit cannot be applied to a route.</summary>
public enum RouteEditProblem
{
    /// <summary>The edit is valid.</summary>
    None = 0,

    /// <summary>A header has no value, and the route has no header of that name.</summary>
    HeaderWithoutValue = 1,

    /// <summary>The edit has more empty secrets than the route has secrets.</summary>
    SecretWithoutValue = 2,

    /// <summary>The initial backoff would exceed the maximum backoff.</summary>
    BackoffTooLong = 3,

    /// <summary>The route would be longer than <see cref="RouteLimits.RouteBytesMax"/>.</summary>
    TooLarge = 4,

    /// <summary>A field is outside its limits. The API checks each field, so no client sees this.</summary>
    OutOfRange = 5,

    /// <summary>The edit would turn a webhook route into a pull route, or the reverse.</summary>
    OtherType = 6,
}
