namespace TimeMachine.Clients.Tests.Typed;

[GenerateSerializer]
public sealed class WithPrivateSetter<T>
{
    [Id(0)]
    public T? Value { get; private set; }

    public WithPrivateSetter<T> With(T value)
    {
        Value = value;
        return this;
    }
}
