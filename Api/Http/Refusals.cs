using System.Globalization;
using System.Text;

namespace TimeMachine.Api.Http;

/// <summary>The errors that the REST interface finds without asking the cluster.</summary>
internal static class Refusals
{
    /// <summary>The longest part of an unknown name that an error repeats.</summary>
    private const int QuotedCharsMax = 64;

    public static ErrorReply KeyExpired { get; } = new(ErrorCodes.Unauthorized, "The key has expired.");

    public static ErrorReply KeysUnsure { get; } = new(
        ErrorCodes.Unavailable,
        "The key cannot be checked at the moment: this process has had no recent contact with the cluster's leader.");

    public static ErrorReply KeyExists { get; } = new(
        ErrorCodes.ApiKeyExists, "The settings have a key of this name. Choose another name.");

    public static ErrorReply Busy { get; } =
        new(ErrorCodes.Overloaded, "Too many request bodies are being processed. Nothing was done.");

    public static ErrorReply TooManyResponses { get; } =
        new(ErrorCodes.Overloaded, "Too many large responses are being sent. Nothing was done.");

    public static ErrorReply TooManyStreams { get; } =
        new(ErrorCodes.Overloaded, "Too many event streams are open. Close one, or use another node.");

    public static ErrorReply OutcomeUnknown { get; } =
        new(ErrorCodes.OutcomeUnknown, "No response came in time. The change may or may not take effect.");

    public static ErrorReply Unavailable { get; } =
        new(ErrorCodes.Unavailable, "No response came in time. Nothing was changed.");

    /// <summary>A defect has interrupted a change. Clients rely on this code for each change that may have taken
    /// effect, so only the status differs from a time-out.</summary>
    public static ErrorReply ChangeFailed { get; } = new(
        ErrorCodes.OutcomeUnknown,
        "An internal error occurred. The change may or may not have taken effect. The log has the cause.");

    public static ErrorReply BodyNotRead { get; } =
        InvalidField.Because("body", "must arrive whole, as its length or its chunks say");

    public static ErrorReply TwoLengths { get; } =
        InvalidField.Because("Content-Length", "must not be given beside Transfer-Encoding");

    public static int StatusOf(ErrorReply error) =>
        ErrorMessages.StatusOf(ReferenceEquals(error, ChangeFailed) ? ErrorCodes.InternalError : error.Code);

    /// <summary>Returns an error with the default message of its code.</summary>
    public static ErrorReply Of(string code) => new(code, ErrorMessages.Of(code));

    public static ErrorReply With(this ErrorReply error, string detail, string value) =>
        error with { Details = error.Details.SetItem(detail, value) };

    public static ErrorReply With(this ErrorReply error, string detail, long value) =>
        error.With(detail, value.ToString(CultureInfo.InvariantCulture));

    public static ErrorReply MethodNotAllowed(string allowed) =>
        new ErrorReply(ErrorCodes.MethodNotAllowed, $"This path takes {allowed}.").With("allowed", allowed);

    public static ErrorReply KeyTooLong(long endMs) => new ErrorReply(
            ErrorCodes.Forbidden, "A key with an expiry can only create keys that expire no later: set expires_at.")
        .With("field", "expires_at").With("limit", endMs);

    public static ErrorReply BodyTooLarge(int bytesMax)
    {
        var limit = string.Create(CultureInfo.InvariantCulture, $"{bytesMax} bytes");
        return new ErrorReply(ErrorCodes.BodyTooLarge, $"The body is longer than {limit}.").With("limit", limit);
    }

    public static ErrorReply UnsupportedMediaType(string field, string accepted) =>
        new ErrorReply(ErrorCodes.UnsupportedMediaType, $"{field} must be {accepted}.")
            .With("field", field).With("accepted", accepted);

    public static ErrorReply BadEscape(string field) =>
        InvalidField.Because(field, "must be UTF-8, percent-encoded once");

    public static ErrorReply Repeated(string field) => InvalidField.Because(field, "must be given only once");

    /// <summary>Refuses a name from a request. It is shortened, and has no characters that a terminal acts on.
    /// </summary>
    public static ErrorReply UnknownName(string name, string reason, string known)
    {
        var quoted = new StringBuilder();
        foreach (var rune in name.EnumerateRunes())
        {
            if (quoted.Length >= QuotedCharsMax)
            {
                quoted.Append('…');
                break;
            }

            quoted.Append(Rune.IsControl(rune) ? Rune.ReplacementChar : rune);
        }

        return InvalidField.Because(quoted.Length == 0 ? "(empty)" : quoted.ToString(), reason, known);
    }

    /// <summary>Refuses a body that names another id than its path. Returns null if it does not.</summary>
    public static ErrorReply? CheckSameId(string? bodyId, string? pathId) =>
        bodyId is null || pathId is null || bodyId == pathId
            ? null
            : InvalidField.Because("id", "must be the id of the path, or absent");

    /// <summary>Refuses a list that is too short or too long. Returns null if it is neither, or absent.</summary>
    public static ErrorReply? CheckCount(string field, int? count, int min, int max)
    {
        var limit = string.Create(CultureInfo.InvariantCulture, $"{min} to {max}");
        return count < min || count > max ? InvalidField.Because(field, $"must have {limit} entries", limit) : null;
    }
}
