namespace TimeMachine.Simulation.Kernel;

/// <summary>What a counter means in the final table.</summary>
public enum CounterKind
{
    /// <summary>A figure of the report; may be zero.</summary>
    Total = 1,

    /// <summary>A fault that was really injected; must be above zero over a large run.</summary>
    Fault = 2,

    /// <summary>An interesting state that was really met. Some are so rare that a large run misses them.</summary>
    Reach = 3,

    /// <summary>A kind of command or call that a node has executed; must be above zero over a large run.</summary>
    Executed = 4,

    /// <summary>An option of a job and an operation that have met. These have their own table.</summary>
    Pair = 5,

    /// <summary>A case that a rule has judged; must be above zero over a large run.</summary>
    Judged = 6,
}

/// <summary>A named counter of all runs. Declare each as a static readonly field: the report lists also untouched
/// ones.</summary>
public sealed class Counter
{
    private Counter(string name, CounterKind kind, int index)
    {
        Name = name;
        Kind = kind;
        Index = index;
    }

    /// <summary>The name in the table; unique for its kind.</summary>
    public string Name { get; }

    /// <summary>What the counter means.</summary>
    public CounterKind Kind { get; }

    /// <summary>The place in a run's figures; differs between processes, never part of a trace.</summary>
    internal int Index { get; }

    /// <summary>Declares a figure of the report.</summary>
    public static Counter Total(string name) => Declare(name, CounterKind.Total);

    /// <summary>Declares a fault.</summary>
    public static Counter Fault(string name) => Declare(name, CounterKind.Fault);

    /// <summary>Declares an interesting state.</summary>
    public static Counter Reach(string name) => Declare(name, CounterKind.Reach);

    /// <summary>Declares a kind of command or call.</summary>
    public static Counter Executed(string name) => Declare(name, CounterKind.Executed);

    /// <summary>Declares a pair of an option and an operation.</summary>
    public static Counter Pair(string name) => Declare(name, CounterKind.Pair);

    /// <summary>Declares the cases of a rule.</summary>
    public static Counter Judged(string rule) => Declare($"judged: {rule}", CounterKind.Judged);

    private static Counter Declare(string name, CounterKind kind) =>
        CounterCatalog.Declare(name, kind, index => new Counter(name, kind, index));
}
