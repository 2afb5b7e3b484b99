using System.Text.Json.Serialization;

namespace TimeMachine.Clients.Tests.Typed;

[GenerateSerializer]
public sealed record Positional<T>(T FirstValue, int Count);

[GenerateSerializer]
public readonly record struct Small<T>(T Value);

[GenerateSerializer]
public record Payment(int Cents);

[GenerateSerializer]
public sealed record CardPayment(int Cents) : Payment(Cents)
{
    [Id(0)]
    public string? Card { get; init; }
}

[GenerateSerializer, JsonDerivedType(typeof(Letter), "letter")]
public abstract record Post;

[GenerateSerializer, FormerName("mail")]
public sealed record Letter(int WeightGrams) : Post;
