namespace TimeMachine.Api.Json;

/// <summary>The value is the word for a delivery mode.</summary>
internal sealed class ModesAttribute() : AllowedValuesAttribute(AtLeastOnce, AtMostOnce)
{
    public const string AtLeastOnce = "at_least_once";
    public const string AtMostOnce = "at_most_once";

    public static Delivery? Parse(string? word) =>
        word is null ? null : word == AtMostOnce ? Delivery.AtMostOnce : Delivery.AtLeastOnce;

    public static string? WordOf(Delivery mode) =>
        mode == Delivery.AtLeastOnce ? AtLeastOnce : mode == Delivery.AtMostOnce ? AtMostOnce : null;
}
