namespace TimeMachine.Core.Primitives;

/// <summary>A group's generation is the number of times that it was restarted after it had lost its majority. It is the
/// upper half of each term, so every message, vote and entry carries it.</summary>
/// <remarks>See docs/adr/0038-recovery-begins-a-generation.md.</remarks>
public static class Generation
{
    internal const int TermBits = 32;

    /// <summary>Returns the term of the entries that begin a generation. No leader is elected in it.</summary>
    public static Term FirstTerm(int generation) => new((long)generation << TermBits);
}
