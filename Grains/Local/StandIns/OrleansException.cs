namespace Orleans.Runtime;

/// <summary>Replaces Orleans' exception type. It is never thrown without a silo.</summary>
public sealed class OrleansException : Exception;
