using System.Net.Http.Headers;

namespace TimeMachine.Api.Http;

/// <summary>The format of a request body.</summary>
internal enum BodyForm
{
    Unsupported = 0,

    Json = 1,

    Lines = 2,
}

internal static class MediaType
{
    public const string Json = "application/json";
    public const string Lines = "application/x-ndjson";
    public const string Events = "text/event-stream";

    /// <summary>The media type of errors (RFC 9457).</summary>
    public const string Problem = "application/problem+json";

    /// <summary>Returns the format that a Content-Type header names.</summary>
    public static BodyForm Of(string? contentType, bool takesLines)
    {
        if (contentType is Json)
        {
            return BodyForm.Json;
        }

        if (!MediaTypeHeaderValue.TryParse(contentType, out var parsed) || !IsUtf8(parsed.CharSet))
        {
            return BodyForm.Unsupported;
        }

        return parsed.MediaType switch
        {
            { } type when type.Equals(Json, StringComparison.OrdinalIgnoreCase) => BodyForm.Json,
            { } type when takesLines && type.Equals(Lines, StringComparison.OrdinalIgnoreCase) => BodyForm.Lines,
            _ => BodyForm.Unsupported,
        };
    }

    private static bool IsUtf8(string? charSet) =>
        charSet is null || charSet.Trim('"').Equals("utf-8", StringComparison.OrdinalIgnoreCase);
}
