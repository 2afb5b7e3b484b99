namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>Marks an operation that takes the header by which a job leaves the limits of its lane as they are.
/// </summary>
/// <remarks>It is a header because nodes of version 0.3 refuse unknown fields, and the clients always send it.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class KeepLimitsHeaderAttribute : Attribute
{
    public const string Name = "Time-Machine-Keep-Limits";

    public const string Description = "`true`: a `lane` without `concurrency` and `gap_ms` leaves the limits of the "
        + "lane as they are. Otherwise it sets them to one slot and no gap.";

    /// <summary>Returns the refusal of a value that is neither true nor false; otherwise null.</summary>
    public static ErrorReply? Read(HttpRequest request, Operation operation, out bool isSet)
    {
        isSet = false;
        if (!operation.TakesKeepLimits || !request.Headers.TryGetValue(Name, out var values))
        {
            return null;
        }

        return bool.TryParse(values.ToString(), out isSet) ? null : InvalidField.Because(Name, "must be true or false");
    }
}
