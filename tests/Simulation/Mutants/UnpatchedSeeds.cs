using System.Collections.Concurrent;

namespace TimeMachine.Simulation.Mutants;

/// <summary>Remembers what each seed does without a bug. A seed that fails proves nothing about a mutant.</summary>
internal sealed class UnpatchedSeeds(Func<ulong, SeedFinding> run)
{
    private readonly ConcurrentDictionary<ulong, Lazy<SeedFinding>> _findings = [];

    /// <summary>How many of the seeds asked for violate.</summary>
    public int FailedCount => _findings.Keys.Count(Fails);

    /// <summary>Whether the seed violates without a patch.</summary>
    public bool Fails(ulong seed) => Of(seed).Violation is not null;

    /// <summary>Whether the seed reaches the place of a bug. If not, the bug cannot change its run.</summary>
    public bool Reaches(ulong seed, int number) => Of(seed).Reached[number];

    private SeedFinding Of(ulong seed) => _findings.GetOrAdd(seed, new Lazy<SeedFinding>(() => run(seed))).Value;
}
