namespace TimeMachine.Clients.Tests.Typed;

[GenerateSerializer]
public sealed class WithPrivateField<T>
{
    [Id(0)]
    private T? _value;

    public T? Peek() => _value;

    public WithPrivateField<T> With(T value)
    {
        _value = value;
        return this;
    }
}
