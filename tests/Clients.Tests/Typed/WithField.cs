namespace TimeMachine.Clients.Tests.Typed;

[GenerateSerializer]
public sealed class WithField<T>
{
#pragma warning disable CA1051 // The field is the shape under test.
    [Id(0)]
    public T? Value;
#pragma warning restore CA1051
}
