namespace TimeMachine.Clients.Tests.Typed;

[GenerateSerializer]
public sealed class Settable<T>
{
    [Id(0)]
    public T? Value { get; set; }

    public bool HasValue => Value is not null;
}
