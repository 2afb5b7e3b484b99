namespace Orleans.Runtime;

/// <summary>Nothing throws it without a silo.</summary>
public sealed class OrleansException : Exception;
