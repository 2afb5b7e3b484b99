namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>A page of the routes of a database.</summary>
/// <param name="Routes">Ordered by id.</param>
/// <param name="Cursor">Send it as <c>cursor</c> to get the next page. <c>null</c> on the last page.</param>
internal sealed record RoutePageResponse(
    [property: MaxLength(Limits.PageItemsMax)] IEnumerable<RouteResponse> Routes,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Cursor);

/// <summary>The result of a change.</summary>
/// <param name="Status" example="ok">Always <c>ok</c>.</param>
/// <param name="Id" example="swagger-1">The id of the route.</param>
/// <param name="Version" example="65536">The current version of the route.</param>
/// <param name="Warning">The change was made, but is probably a mistake for this reason.</param>
internal sealed record RouteChangeResponse(string Status, string Id, long Version, string? Warning) : IVersioned;

/// <summary>The result of a test.</summary>
/// <param name="Ms">The time from sending to the outcome, in milliseconds.</param>
/// <param name="Status">The recipient's HTTP status. Absent if there was no response.</param>
/// <param name="Error">Why the test failed. Absent if the recipient accepted the request.</param>
/// <param name="Message">The first 1 KiB of a failed response, if the route has <c>keep_responses</c>.</param>
internal sealed record RouteTestResultResponse(int Ms, int? Status, string? Error, string? Message);

/// <summary>A header.</summary>
/// <param name="Name" example="Authorization">The name.</param>
internal sealed record HeaderNameResponse(string Name);

/// <summary>A certificate.</summary>
/// <param name="Subject" example="CN=shop">The subject.</param>
/// <param name="ExpiresAt">When it expires, in milliseconds since 1970.</param>
internal sealed record CertificateResponse(string Subject, long ExpiresAt)
{
    public static CertificateResponse Of(CertificateSummary summary) => new(summary.Subject, summary.ExpiresAtMs);
}
