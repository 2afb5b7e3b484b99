namespace TimeMachine.Chaos.Workers;

/// <summary>The four workers, and the other ways to run them.</summary>
[Flags]
public enum WorkerKind
{
    DotNet = 1,
    TypeScript = 2,
    Python = 4,
    Tm = 8,
    DotNetEmbedded = 16,
    TypeScriptEmbedded = 32,
    PythonEmbedded = 64,
    PythonAsync = 128,
    DotNetTyped = 256,
    Libraries = DotNet | TypeScript | Python,
    Four = Libraries | Tm,
    Embedded = DotNetEmbedded | TypeScriptEmbedded | PythonEmbedded,
}
