using System.Collections.Concurrent;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Mutants;

/// <summary>The door into a fresh copy of the simulator: called by reflection, so that only the framework's types
/// pass.</summary>
public static class MutantProbe
{
    private static readonly ConcurrentStack<WorldMemory> FreeMemories = [];

    /// <summary>Runs one seed.</summary>
    /// <param name="setupsType">The type with a static <c>Create(bool)</c> that gives an <see
    /// cref="ISimulationSetup"/>.</param>
    /// <param name="seed">The seed.</param>
    /// <param name="number">The bug that <see cref="MutantSwitch"/> selects.</param>
    /// <param name="reached">Is set for each bug whose switch the run reaches.</param>
    /// <returns>Its first violation, or what was thrown before the first event; null if there is neither.</returns>
    public static (string Checker, string Text)? FirstViolation(Type setupsType, ulong seed, int number, bool[] reached)
    {
        ArgumentNullException.ThrowIfNull(setupsType);
        MutantSwitch.Select(number, reached);
        var setup = setupsType.GetMethod("Create")!.CreateDelegate<Func<bool, ISimulationSetup>>()(false);
        var memory = FreeMemories.TryPop(out var free) ? free : new WorldMemory();
        try
        {
            var result = SeedRunner.RunOne(seed, setup, memory);
            FreeMemories.Push(memory);
            return result.Violations.Count > 0 ? (result.Violations[0].Checker, result.Violations[0].Text) : null;
        }
        catch (Exception error) when (World.IsFound(error))
        {
            // A mutant may break what happens before the first event; that is seen as well.
            return ("exception", $"{error.GetType().Name}: {error.Message}");
        }
    }
}
