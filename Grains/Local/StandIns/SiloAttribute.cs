using System.Diagnostics;

namespace Orleans;

/// <summary>Stands for each attribute of Orleans, by the aliases in the project. The compiler leaves it out.</summary>
[Conditional("ORLEANS")]
[AttributeUsage(AttributeTargets.All, AllowMultiple = true)]
internal sealed class SiloAttribute(string text = "") : Attribute
{
    public SiloAttribute(int maxLocalWorkers)
        : this() => Number = maxLocalWorkers;

    public string Text => text;

    public int Number { get; }
}
