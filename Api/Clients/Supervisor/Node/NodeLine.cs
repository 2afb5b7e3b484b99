using Microsoft.Extensions.Logging;

namespace TimeMachine.Local;

/// <summary>A line of a node's output.</summary>
internal sealed record NodeLine(LogLevel Level, string Message, string? Exception = null)
{
    /// <summary>Reads a line of the log format <c>json</c>. Any other text reports a bad setting or a crash.</summary>
    public static NodeLine Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            var line = document.RootElement;
            return Enum.TryParse<LogLevel>(TextOf(line, "LogLevel"), out var level)
                ? new NodeLine(level, TextOf(line, "Message") ?? "", TextOf(line, "Exception"))
                : new NodeLine(LogLevel.Error, text);
        }
        catch (JsonException)
        {
            return new NodeLine(LogLevel.Error, text);
        }
    }

    private static string? TextOf(JsonElement line, string name) =>
        line.ValueKind == JsonValueKind.Object && line.TryGetProperty(name, out var value) ? value.ToString() : null;
}
