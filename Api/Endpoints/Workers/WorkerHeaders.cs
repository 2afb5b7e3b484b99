using System.Globalization;

namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>Reads the headers by which a pull, a watch or an extend describes its worker.</summary>
/// <remarks>A bad value never stops a worker.</remarks>
internal static class WorkerHeaders
{
    public const string Version = "Time-Machine-Worker-Version";

    public const string VersionDescription = "The version of the worker's application, for the list of workers: 1 to "
        + "128 printable ASCII characters. Any other value is ignored, with a warning.";

    public const string Busy = "Time-Machine-Worker-Busy";

    public const string BusyDescription = "`true`: the worker has no room for a job of these routes. It is listed as "
        + "busy for 30 s, or until its next pull or plain watch.";

    /// <summary>Only the package of the local node sends it: see docs/formats/local-directory.md.</summary>
    private const string Process = "Time-Machine-Worker-Process";

    public static ulong? ProcessOf(HttpRequest request) =>
        ulong.TryParse(request.Headers[Process], NumberStyles.None, CultureInfo.InvariantCulture, out var process)
            ? process
            : null;

    public static bool IsBusy(HttpRequest request) => bool.TryParse(request.Headers[Busy], out var isBusy) && isBusy;

    public static string? VersionOf(HttpRequest request) => OrNull(request.Headers[Version].ToString());

    public static string? ClientOf(HttpRequest request)
    {
        var agent = request.Headers.UserAgent.ToString();
        return OrNull(agent[..Math.Min(agent.Length, WorkerRules.VersionCharsMax)]);
    }

    public static string? WarningOf(HttpRequest request) =>
        request.Headers.ContainsKey(Version) && VersionOf(request) is null
            ? $"The header {Version} is ignored, because it is not 1 to {WorkerRules.VersionCharsMax} printable ASCII "
                + "characters."
            : null;

    private static string? OrNull(string text) => WorkerRules.IsVersion(text) ? text : null;
}
