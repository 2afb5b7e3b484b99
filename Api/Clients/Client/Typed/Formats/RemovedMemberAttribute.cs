namespace TimeMachine.Client;

/// <summary>Names a member that stored jobs may have, and that the type does not need. Its value is then not taken for
/// that of a renamed member.</summary>
/// <param name="name">The name in the stored JSON. Case, <c>_</c> and <c>-</c> do not matter.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, AllowMultiple = true)]
public sealed class RemovedMemberAttribute(string name) : Attribute
{
    /// <summary>The name of the member.</summary>
    public string Name => name;
}
