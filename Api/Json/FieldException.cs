namespace TimeMachine.Api.Json;

/// <summary>A converter refuses a value. Converters do not know the name of their field, so it is added later.
/// </summary>
internal sealed class FieldException(Func<string, ErrorReply> describe) : JsonException
{
    public FieldException(string reason, string? limit = null)
        : this(field => InvalidField.Because(field, reason, limit))
    {
    }

    public ErrorReply Describe(string field) => describe(field);
}
