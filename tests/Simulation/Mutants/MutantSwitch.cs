namespace TimeMachine.Simulation.Mutants;

/// <summary>Selects the bug of the current thread, in a build that contains many bugs.</summary>
public static class MutantSwitch
{
    /// <summary>The number that selects no bug.</summary>
    public const int None = -1;

    [ThreadStatic]
    private static int _selected;

    [ThreadStatic]
    private static bool[]? _reached;

    /// <summary>Called by the patched code, at the place of a bug.</summary>
    public static bool IsOn(int number)
    {
        _reached![number] = true;
        return number == _selected;
    }

    /// <summary>Selects a bug. The run marks each switch that it reaches in the array.</summary>
    public static void Select(int number, bool[] reached)
    {
        _selected = number;
        _reached = reached;
    }
}
