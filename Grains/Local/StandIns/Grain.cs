namespace Orleans;

/// <summary>The base of a grain. It has no key, because <c>DirectGrains</c> sets the properties that would be derived
/// from it.</summary>
public abstract class Grain : IGrain
{
    public string GetPrimaryKeyString() => throw new InvalidOperationException($"{GetType()} has not got its key.");
}
