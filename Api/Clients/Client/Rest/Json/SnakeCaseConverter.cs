namespace TimeMachine.Client;

/// <summary>Writes the members of an enum in snake case.</summary>
internal sealed class SnakeCaseConverter<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.SnakeCaseLower)
    where T : struct, Enum;
