namespace TimeMachine.Api.Endpoints.Workers;

/// <summary>Documents what the header of receipts means for an operation.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ReceiptsHeaderAttribute(string description) : Attribute
{
    public const string Name = "Time-Machine-Receipts";

    public string Description => description;

    public static bool IsSetIn(HttpRequest request) =>
        bool.TryParse(request.Headers[Name].ToString(), out var isSet) && isSet;

    /// <summary>Another value is not refused, because earlier releases accept it. Nor does it mean yes, because its
    /// sender may not send receipts.</summary>
    public static string? WarningOf(HttpRequest request) =>
        request.Headers.TryGetValue(Name, out var values) && !bool.TryParse(values.ToString(), out _)
            ? $"The header {Name} is ignored, because it is neither true nor false."
            : null;
}
