using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Logs each distinct warning about a likely mistake once. It never throws. Thread-safe.</summary>
internal sealed partial class WarningLog(ILogger? logger)
{
    /// <summary>At this number, all texts are forgotten, so that a warning may be logged again.</summary>
    internal const int TextsMax = 1_000;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _logged = [];

    /// <summary>Logs the field <c>warning</c> of a response, if it has one.</summary>
    public void Note(RestRequest request, RestResponse response)
    {
        if (logger is not null && response.Body.Contains("\"warning\"", StringComparison.Ordinal))
        {
            Note(request.Path, FindWarning(response.Body));
        }
    }

    /// <param name="subject">The path of the request, or the job type. Only the first subject of a text is logged.
    /// </param>
    /// <param name="warning">The text; null for none.</param>
    public void Note(string subject, string? warning)
    {
        if (logger is null || warning is null || !TryAdd(warning))
        {
            return;
        }

        try
        {
            Write(logger, subject, warning);
        }
#pragma warning disable CA1031 // The change has been made, so a broken log must not report a failure.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            Trace.WriteLine(ErrorText.Of($"The client could not log this: {warning}", failure));
        }
    }

    private static string? FindWarning(string body)
    {
        try
        {
            return JsonSerializer.Deserialize(body, ClientJson.Default.WarnedResponse)?.Warning;
        }
        catch (JsonException)
        {
            // The response is not from a node. The caller reports that when it reads the body.
            return null;
        }
    }

    [LoggerMessage(LogLevel.Warning, "{Subject}: {Warning}", EventName = "LikelyMistake")]
    private static partial void Write(ILogger log, string subject, string warning);

    private bool TryAdd(string warning)
    {
        lock (_gate)
        {
            if (_logged.Count == TextsMax && !_logged.Contains(warning))
            {
                _logged.Clear();
            }

            return _logged.Add(warning);
        }
    }
}

internal sealed record WarnedResponse(string? Warning = null);
