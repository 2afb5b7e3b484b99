namespace Orleans.Concurrency;

/// <summary>An argument that Orleans would not copy.</summary>
public readonly record struct Immutable<T>(T Value);
