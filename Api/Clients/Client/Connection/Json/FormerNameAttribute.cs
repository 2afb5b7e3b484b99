namespace TimeMachine.Client;

/// <summary>Gives a former name of a job's member or of an enum's value, so that waiting jobs with that name still
/// arrive whole. On a derived type, it gives a former type discriminator. A record's parameter can have it too.
/// </summary>
/// <param name="name">The name in the stored JSON. For a member, case, <c>_</c> and <c>-</c> do not matter.</param>
[AttributeUsage(
    AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter | AttributeTargets.Class,
    AllowMultiple = true,
    Inherited = false)]
public sealed class FormerNameAttribute(string name) : Attribute
{
    /// <summary>The former name.</summary>
    public string Name => name;
}
