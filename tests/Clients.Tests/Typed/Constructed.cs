namespace TimeMachine.Clients.Tests.Typed;

[GenerateSerializer]
public sealed class Constructed<T>(T value)
{
    [Id(0)]
    public T Value { get; } = value;
}
