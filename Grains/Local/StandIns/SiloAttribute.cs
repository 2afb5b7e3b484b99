using System.Diagnostics;

namespace Orleans;

/// <summary>Replaces every Orleans attribute, through aliases in the project file. The compiler omits its uses.
/// </summary>
[Conditional("ORLEANS")]
[AttributeUsage(AttributeTargets.All, AllowMultiple = true)]
internal sealed class SiloAttribute(string text = "") : Attribute
{
    public SiloAttribute(int maxLocalWorkers)
        : this() => Number = maxLocalWorkers;

    public string Text => text;

    public int Number { get; }
}
