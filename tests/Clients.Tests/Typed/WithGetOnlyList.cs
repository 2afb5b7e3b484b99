namespace TimeMachine.Clients.Tests.Typed;

[GenerateSerializer]
public sealed class WithGetOnlyList<T>
{
    [Id(0)]
    public List<T> Items { get; } = [];
}
