namespace TimeMachine.Api.Json;

/// <summary>Documents that the value follows <see cref="NameRules"/>.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class NameAttribute : Attribute;
