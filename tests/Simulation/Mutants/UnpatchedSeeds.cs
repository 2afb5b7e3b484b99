using System.Collections.Concurrent;

namespace TimeMachine.Simulation.Mutants;

/// <summary>Remembers what each seed does without a bug. A seed that fails proves nothing about a mutant.</summary>
internal sealed class UnpatchedSeeds(Func<ulong, SeedFinding> run)
{
    private readonly ConcurrentDictionary<ulong, Lazy<SeedFinding>> _findings = [];

    /// <summary>The seeds that have run without a bug, and have broken a rule.</summary>
    public IReadOnlyList<ulong> Failed => [.. _findings.Keys.Where(Fails).Order()];

    /// <summary>Whether the seed violates without a patch.</summary>
    public bool Fails(ulong seed) => Of(seed).Violation is not null;

    /// <summary>Whether the seed is known to fail without a bug, or never to reach the place of this one.</summary>
    public bool IsUseless(ulong seed, int number) =>
        _findings.ContainsKey(seed) && (Fails(seed) || !Of(seed).Reached[number]);

    /// <summary>Keeps a run that never reached its bug. It equals the run without a bug.</summary>
    public void Remember(ulong seed, SeedFinding finding) => _findings.TryAdd(seed, new Lazy<SeedFinding>(finding));

    private SeedFinding Of(ulong seed) => _findings.GetOrAdd(seed, new Lazy<SeedFinding>(() => run(seed))).Value;
}
