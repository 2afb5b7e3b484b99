namespace TimeMachine.Silo.Configuration;

/// <summary>Marks a setting whose value is never printed, not even when it is invalid.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class SecretAttribute : Attribute;
