namespace TimeMachine.Chaos.Memory;

/// <summary>Computes the jobs of a collection from their numbers, so that millions of them need no memory.</summary>
/// <param name="Name">The name of the collection, and of the route.</param>
/// <param name="MetaBytes">The size of each meta; at least 32.</param>
/// <param name="Seed">Chooses the ids, metas and times.</param>
internal sealed record SeededJobs(string Name, int MetaBytes, int Seed)
{
    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789 .";
    private const int LetterBits = 6;
    private const int LettersPerHash = 10;
    private const long LargePrime = 2_654_435_761;

    public static long NowMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    public string Database { get; init; } = "timers";

    /// <summary>The earliest trigger time, in ms since 1970. By default, no job becomes due during a run.</summary>
    public long FirstDueMs { get; init; } = NowMs + TimeSpan.MillisecondsPerDay;

    /// <summary>The length of the period over which the trigger times are scattered.</summary>
    public long SpreadMs { get; init; } = TimeSpan.MillisecondsPerDay;

    public string Path => $"/job/{Database}/{Name}";

    /// <summary>Permutes the numbers below a count, so that consecutive indexes give jobs of different ages.</summary>
    public static int Scatter(long index, int count) => (int)(index * LargePrime % count);

    public string IdOf(int number) => $"{HashOf(number, 0):x16}{HashOf(number, 1):x16}";

    public string PathOf(int number) => $"{Path}/{IdOf(number)}";

    public long DueMsOf(int number) => FirstDueMs + (long)(HashOf(number, 2) % (ulong)SpreadMs);

    /// <summary>Returns JSON with the job's number as <c>n</c>, and with random text.</summary>
    public string MetaOf(int number)
    {
        var start = $"{{\"n\":{number},\"text\":\"";
        var text = string.Create(MetaBytes - start.Length - 2, HashOf(number, 3), WriteText);
        return $"{start}{text}\"}}";
    }

    public string JsonOf(int number) => JsonOf(number, DueMsOf(number));

    public string JsonOf(int number, long dueMs) =>
        $$"""{"id":"{{IdOf(number)}}","route":"{{Name}}","trigger_time":{{dueMs}},"meta":{{MetaOf(number)}}}""";

    private static void WriteText(Span<char> text, ulong hash)
    {
        while (!text.IsEmpty)
        {
            hash = Mix(hash);
            var count = Math.Min(LettersPerHash, text.Length);
            for (var i = 0; i < count; i++)
            {
                text[i] = Letters[(int)((hash >> (LetterBits * i)) % (ulong)Letters.Length)];
            }

            text = text[count..];
        }
    }

    // SplitMix64 is a bijection, so no two jobs have the same id.
    private static ulong Mix(ulong value)
    {
        unchecked
        {
            value += 0x9E3779B97F4A7C15;
            value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
            value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
            return value ^ (value >> 31);
        }
    }

    private ulong HashOf(int number, uint field) => Mix(Mix((ulong)Seed) ^ (((ulong)number << 2) | field));
}
