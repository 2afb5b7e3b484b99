namespace TimeMachine.Api.Endpoints;

/// <summary>Recognizes <c>tm</c> up to 0.3.1. It takes an unknown field of a route or a job for a setting, so such a
/// field would break its commands <c>apply</c>, <c>export</c> and <c>job import</c>.</summary>
internal static class OlderTools
{
    /// <summary>Builds of 0.3 also had the version 0.3.2-dev, so newer clients send this header.</summary>
    private const string NewerHeader = "Time-Machine-All-Fields";

    private static readonly Version Newest = new(0, 3, 2);

    /// <summary>Up to 0.4, <c>tm</c> refuses to import a listed job with a field of feature level 6. So no version of
    /// it gets such a field.</summary>
    public static bool IsTm(HttpRequest request) =>
        request.Headers.UserAgent.ToString().StartsWith("time-machine-tm/", StringComparison.Ordinal);

    public static bool HasSent(HttpRequest request)
    {
        // Before 0.3, tm had the name of its client.
        var agent = request.Headers.UserAgent.ToString().Split('/');
        return agent is ["time-machine-tm" or "time-machine-client-dotnet", var number]
            && Version.TryParse(number.Split('-')[0], out var version)
            && version <= Newest
            && !request.Headers.ContainsKey(NewerHeader);
    }
}
