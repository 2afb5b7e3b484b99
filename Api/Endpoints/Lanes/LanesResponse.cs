namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>The longest lanes of a database.</summary>
/// <param name="Lanes">The lanes in which jobs wait, with the longest first.</param>
internal sealed record LanesResponse(IEnumerable<LaneSummaryResponse> Lanes);
