namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>The blocked and the longest lanes of a database.</summary>
/// <param name="Lanes">The lanes in which due jobs wait, with the longest wait first. The others follow by length.
/// </param>
internal sealed record LanesResponse(IEnumerable<LaneSummaryResponse> Lanes);
