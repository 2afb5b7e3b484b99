namespace TimeMachine.Benchmarks.Calls;

/// <summary>One operation of one program in Peers/Caller.</summary>
/// <param name="Program">The program, which is one of our clients, Quartz.NET or a shell.</param>
/// <param name="Operation">The operation's name in that program.</param>
/// <param name="Count">A sample ends after this many calls or jobs. Operations on stored jobs store that many.</param>
internal sealed record CallRow(string Program, string Operation, int Count)
{
    public const int SmallBytes = 100;

    public int Callers { get; init; } = 1;

    /// <summary>The size of each job's data.</summary>
    public int Bytes { get; init; } = SmallBytes;

    public int Nodes { get; init; } = 1;

    /// <summary>The row that this one is compared with; null if it only serves as a measure for others.</summary>
    public CallRow? Against { get; init; }

    /// <summary>The lowest acceptable ratio to that row, and the goal; null if the ratio is only shown.</summary>
    public (double Required, double Goal)? Limits { get; init; }

    public string Name => $"{Program}/{Operation}"
        + (Callers > 1 ? $"/{Callers}-callers" : "")
        + (Bytes > SmallBytes ? "/large" : "")
        + (Nodes > 1 ? "/three-nodes" : "");

    public bool UsesNodes => Program is not ("quartz" or "shell");

    public CallRow Beside(CallRow other) => this with { Against = other, Limits = null };

    public CallRow Beside(CallRow other, double required, double goal) =>
        this with { Against = other, Limits = (required, goal) };

    /// <summary>Returns the same operation in another program, beside this row.</summary>
    public CallRow In(string program) => Beside(this) with { Program = program };

    /// <summary>Returns this row beside the same operation of Quartz.NET, which has its own count.</summary>
    public CallRow BesideQuartz(int count) => Beside(this with { Program = "quartz", Count = count });
}
