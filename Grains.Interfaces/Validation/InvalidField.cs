using System.Collections.Immutable;
using System.Globalization;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Creates errors with the code <see cref="ErrorCodes.InvalidRequest"/>.</summary>
public static class InvalidField
{
    /// <summary>Creates the error for a field. The message is a sentence: the field, then the reason.</summary>
    /// <param name="field">The field's name as clients write it: <c>trigger_time</c>.</param>
    /// <param name="reason">The rest of the sentence: "must be positive".</param>
    /// <param name="limit">The limit that was violated, if any.</param>
    public static ErrorReply Because(string field, string reason, string? limit = null)
    {
        var details = ImmutableSortedDictionary<string, string>.Empty.Add("field", field).Add("reason", reason);
        return new ErrorReply(ErrorCodes.InvalidRequest, $"{field} {reason}.")
        {
            Details = limit is null ? details : details.Add("limit", limit),
        };
    }

    /// <summary>Creates the error for a field that is not an integer within an inclusive range.</summary>
    public static ErrorReply NotWithin(string field, long min, long max)
    {
        var limit = string.Create(CultureInfo.InvariantCulture, $"{min} to {max}");
        return Because(field, $"must be an integer from {limit}", limit);
    }
}
