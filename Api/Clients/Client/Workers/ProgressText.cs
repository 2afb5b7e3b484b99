using System.Text;

namespace TimeMachine.Client;

/// <summary>Checks a handler's progress, because a node would refuse the whole request that carries an invalid one.
/// </summary>
internal static class ProgressText
{
    private const int BytesMax = 1_024;

    /// <returns>The value without the white space around it.</returns>
    public static string Check(string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        var value = json.Trim();
        if (value == "null" || Encoding.UTF8.GetByteCount(value) > BytesMax)
        {
            throw new ArgumentException("A progress must not be null, or longer than 1,024 bytes.", nameof(json));
        }

        try
        {
            JsonDocument.Parse(value).Dispose();
            return value;
        }
        catch (JsonException error)
        {
            throw new ArgumentException($"A progress must be JSON. {error.Message}", nameof(json), error);
        }
    }
}
