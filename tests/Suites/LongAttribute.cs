using Xunit.v3;

namespace TimeMachine.Tests;

/// <summary>Moves tests to the long suite, which <c>.ci/long</c> runs: they repeat one of its runs in a short form, or
/// install a package. It overrides <see cref="ExtendedAttribute"/>.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class LongAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("suite", "long")];
}
